package io.sandrift.server.monitoring.starvation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.task.ProcessorLag.Waits;
import io.sandrift.server.monitoring.starvation.StarvationReading.Paging;
import io.sandrift.server.monitoring.starvation.StarvationReading.Stalls;
import io.sandrift.server.monitoring.starvation.StarvationReading.Throttling;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class StarvationRuleTest {

  private StarvationReading now =
      new StarvationReading(0, 0, 0, Waits.NONE, Throttling.NONE, Stalls.NONE, Paging.NONE);
  private final StarvationRule rule = new StarvationRule(now, 2);

  // What happens in each second from now on.
  private double cores = 0.05;
  private Waits waits = Waits.NONE;
  private Throttling throttling = Throttling.NONE;
  private Stalls stalls = Stalls.NONE;
  private Paging paging = Paging.NONE;

  @Test
  void aTightLimitIsFoundWithinTenSecondsEvenAfterAStart() {
    limit(0.04, 1, 1.5);
    assertThat(pass(10)).contains("short of processor time", "0.04 cores", "Raise or remove");
  }

  @Test
  void aServerThatCompilesAtItsLimitIsOnlyStarting() {
    limit(0.25, 1, 1.5);
    assertThat(pass(110)).isEmpty();
    assertThat(pass(20)).contains("CPU limit");
  }

  @Test
  void aBurstOfThrottlingIsIgnored() {
    limit(0.04, 1, 1.5);
    assertThat(pass(6)).isEmpty();
    limit(0.02, 0, 0);
    assertThat(pass(2)).isEmpty();
  }

  @Test
  void aServerThatUsesAllProcessorsOfItsMachineIsMerelyBusy() {
    cores = 2;
    stalls = new Stalls(0, 1, 0);
    assertThat(pass(200)).isEmpty();
  }

  @Test
  void aServerThatJustReachesAGenerousLimitIsMerelyBusy() {
    limit(4, 1, 1);
    assertThat(pass(200)).isEmpty();
  }

  @Test
  void otherProgramsThatTakeTheProcessorsAreNamed() {
    stalls = new Stalls(0.8, 1, 0);
    assertThat(pass(10)).contains("80 %", "other programs");
  }

  @Test
  void withoutPressureFiguresTheWaitsOfThreadsNameOtherPrograms() {
    waits = new Waits(0.9, 0);

    assertThat(pass(10)).contains("90 %", "other programs");
  }

  @Test
  void withoutPressureFiguresThreadsThatWaitForEachOtherAreMerelyBusy() {
    cores = 1.9;
    waits = new Waits(0.9, 0);

    assertThat(pass(200)).isEmpty();
  }

  @Test
  void pressureFiguresOverruleTheWaitsOfThreads() {
    stalls = new Stalls(0.1, 1, 0);
    waits = new Waits(0.9, 0);

    assertThat(pass(200)).isEmpty();
  }

  @Test
  void aHypervisorThatStealsTheProcessorsIsNamedInsteadOfOtherPrograms() {
    waits = new Waits(0.6, 0.7);

    assertThat(pass(10)).contains("hypervisor", "70 %");
  }

  @Test
  void aLittleStealTimeIsHarmless() {
    waits = new Waits(0, 0.2);

    assertThat(pass(200)).isEmpty();
  }

  @Test
  void aShortageEndsAfterSomeCalmSeconds() {
    limit(0.04, 1, 1.5);
    pass(20);
    limit(0.5, 0, 0);
    assertThat(pass(6)).isNotEmpty();
    assertThat(pass(4)).isEmpty();
  }

  @Test
  void onePauseIsNoShortageHoweverLong() {
    assertThat(step(62, 60)).isEmpty();
  }

  @Test
  void repeatedPausesAreAShortageUntilTheyStop() {
    step(4, 2);
    pass(4);
    assertThat(step(4, 2)).contains("keeps pausing", "virtual machine");
    assertThat(pass(30)).isEmpty();
  }

  @Test
  void memoryThatIsReadBackFromSwapIsNamed() {
    paging = new Paging(400, 1 << 30);
    assertThat(pass(10)).startsWith("is swapping");
  }

  @Test
  void memoryThatStaysInSwapIsHarmless() {
    paging = new Paging(1, 1 << 30);
    assertThat(pass(60)).isEmpty();
  }

  @Test
  void pageFaultsWithoutSwapCountOnlyUnderMemoryPressure() {
    paging = new Paging(400, 0);
    assertThat(pass(20)).isEmpty();
    stalls = new Stalls(0, 0, 0.5);
    assertThat(pass(10)).startsWith("is swapping");
  }

  private void limit(double used, double periods, double waited) {
    cores = used;
    throttling = new Throttling(periods, waited);
  }

  /** The verdict after so many seconds. */
  private String pass(int seconds) {
    String verdict = "";
    for (int i = 0; i < seconds; i += 2) {
      verdict = step(2, 0);
    }
    return verdict;
  }

  private String step(int seconds, double paused) {
    now =
        new StarvationReading(
            now.at() + seconds,
            now.paused() + paused,
            now.used() + seconds * cores,
            new Waits(
                now.waits().queued() + seconds * waits.queued(),
                now.waits().stolen() + seconds * waits.stolen()),
            new Throttling(
                now.throttling().periods() + seconds * throttling.periods(),
                now.throttling().waited() + seconds * throttling.waited()),
            new Stalls(
                now.stalls().cgroup() + seconds * stalls.cgroup(),
                now.stalls().machine() + seconds * stalls.machine(),
                now.stalls().memory() + seconds * stalls.memory()),
            new Paging(
                now.paging().majorFaults() + seconds * paging.majorFaults(),
                paging.swappedBytes()));
    return rule.next(now).orElse("");
  }
}
