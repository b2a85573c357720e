package io.sandrift.volume.redundancy;

import static io.sandrift.volume.redundancy.RedundancyFixture.id;
import static io.sandrift.volume.redundancy.RedundancyFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The advice for volumes whose servers run, but answer too late. */
@Tag("S11")
class SilentServersTest {

  private final Redundancy unreachable =
      new RedundancyFixture(2, 1).partition("ab", "ab").away("ab").judged();

  @Test
  void recoveryIsNotAdvisedWhileTheServersRun() {
    assertThat(advice("abc")).startsWith("wait for a, b").doesNotContain("recover");
  }

  @Test
  void recoveryIsNotAdvisedWhileOneOfThemRuns() {
    assertThat(advice("bc")).startsWith("start a; wait for b").doesNotContain("recover");
  }

  @Test
  void recoveryIsAdvisedOnceTheyAreDown() {
    assertThat(advice("c")).contains("sandrift volume recover");
  }

  @Test
  void aRemovalDoesNotAdviseRecoveryWhileTheServersRun() {
    ServerRemovalMessages removal = new ServerRemovalMessages(id("a"), List.of(unreachable));
    assertThat(removal.unreachableData(id("b")::equals).orElseThrow()).doesNotContain("recover");
  }

  @Test
  void aStarvedServerIsNamedAsTheCause() {
    assertThat(RedundancyMessages.forStarvedServers(unreachable, Set.of(id("a")), server -> true))
        .hasValueSatisfying(words -> assertThat(words).startsWith("give a more processor time"));
  }

  @Test
  void aStarvedServerDoesNotHideOneThatIsDown() {
    assertThat(RedundancyMessages.forStarvedServers(unreachable, Set.of(id("a")), id("a")::equals))
        .isEmpty();
  }

  @Test
  @Tag("D7")
  void aStarvedServerThatHasLostItsRegistrationIsWaitedFor() {
    assertThat(RedundancyMessages.forLostStarvedServers(unreachable, Set.of(id("a"))).orElseThrow())
        .startsWith("a left the cluster while short of processor time")
        .doesNotContain("recover");
    assertThat(RedundancyMessages.forLostStarvedServers(unreachable, Set.of(id("c")))).isEmpty();
  }

  private String advice(String running) {
    return RedundancyMessages.advice(
            unreachable,
            new RedundancyMessages.Rebuilds(
                Duration.ofMinutes(15), server -> false, ids(running)::contains, List.of()))
        .orElseThrow();
  }
}
