package io.sandrift.volume.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.LatePeer;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.balance.ServerReport.Work;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One disk beside five that do 60 reads and 60 writes a second. Probes take 1.5 s. */
@Tag("D2")
class SpeedReadingTest {
  private static final ServerId A = new ServerId("a");
  private static final double SLOW = 1 / 3.0;

  @Test
  void cachedWritesDoNotHideASlowDisk() {
    assertThat(share(work(2, false, 2, 9, 400, 90), work(30, false, 30, 90, 400, 120)))
        .isLessThan(SLOW);
  }

  @Test
  void readsDoNotHideSlowWrites() {
    assertThat(share(work(2, false, 88, 9, 45, 50), work(30, true, 90, 60, 45, 100)))
        .isLessThan(SLOW);
  }

  @Test
  void writesDoNotHideSlowReads() {
    assertThat(share(work(4, true, 9, 85, 40, 50), work(30, false, 60, 90, 45, 100)))
        .isLessThan(SLOW);
  }

  @Test
  void slowReadsShowAlthoughTheOthersProbesWaitForWrites() {
    assertThat(share(work(5, true, 8, 66, 29, 39), work(12, false, 19, 71, 31, 53)))
        .isLessThan(SLOW);
  }

  @Test
  void aFewRequestsLessDoNotMakeADiskAtTwoFifthsSlow() {
    assertThat(share(work(2, false, 2, 14, 31, 12), work(29, false, 29, 66, 30, 59)))
        .isGreaterThan(SLOW);
  }

  @Test
  void aDiskAtAFifthIsSlowInSpiteOfTheDoubt() {
    assertThat(share(work(2, false, 2, 12, 31, 12), work(29, false, 29, 66, 30, 59)))
        .isLessThan(SLOW);
  }

  @Test
  void aDiskThatIsFullOfMoreReadsThanTheOthersIsOnlyBusy() {
    assertThat(share(work(2, false, 85, 5, 40, 45), work(40, false, 45, 45, 3, 83)))
        .isGreaterThan(0.9);
  }

  @Test
  void aDiskThatIsFullOfLargeWritesIsOnlyBusy() {
    assertThat(share(work(2, false, 2, 8, 86, 90), work(60, false, 60, 62, 30, 150)))
        .isGreaterThan(0.9);
  }

  @Test
  void rewritesThatNeverReachTheDiskAreNoExcuse() {
    assertThat(share(work(2, false, 2, 9, 5000, 12), work(30, false, 30, 90, 20, 80)))
        .isLessThan(SLOW);
  }

  @Test
  void theOthersEasyReadsAreNotHeldAgainstAnIdleDisk() {
    assertThat(share(work(90, false, 90, 90, 0, 180), work(90, false, 9000, 90, 900, 1080)))
        .isGreaterThan(0.9);
  }

  @Test
  void theBurstOfIdleDisksDoesNotMakeOneAtTwoFifthsSlow() {
    Work burst = new Work(0.07, 512, false, 512, 512, 0, 1024); // of a quota of 3000
    Work steady = new Work(1.5, 100, false, 100, 1800, 850, 1050);

    assertThat(share(steady, burst)).isGreaterThan(SLOW);
  }

  @Test
  void aReportOfAnEarlierVersionIsJudgedByItsRate() throws IOException {
    String text =
        "{'part':{'server':'a','disk':0,'name':'d0'},'diskClass':'ssd','works':true,'takesCopies':true,"
            + "'capacityBytes':9,'usedBytes':1,'activity':{'busy':1,'waitMillis':90,'accesses':6,'heat':6},"
            + "'speed':{'rate':6,'provenRate':5,'ageSeconds':1},'copies':[]}";

    DiskLoad old = Json.MAPPER.readValue(text.replace('\'', '"'), DiskLoad.class);

    assertThat(readings(old, work(30, false, 30, 90, 0, 60)).get(0).rate()).isEqualTo(6);
  }

  @Test
  void aLateServerIsTroubleOnlyWhileHostsWorkOrWait() {
    assertThat(waitForLateServer(0, 0)).isZero();
    assertThat(waitForLateServer(50, 1)).isEqualTo(200);
    assertThat(waitForLateServer(0, 8)).isEqualTo(200);
  }

  @Test
  void aStallIsNotTakenForRest() {
    assertThat(PlannerDecision.HostPerformance.of(0, 8).inWords()).contains("stalled");
    assertThat(PlannerDecision.HostPerformance.of(0, 0).inWords()).contains("no requests");
    assertThat(PlannerDecision.HostPerformance.of(0.4, 8).inWords())
        .isEqualTo("1 IOPS at 20000.0 ms");
  }

  private static double waitForLateServer(double iops, double waiting) {
    List<VolumeLoad> volumes = List.of(new VolumeLoad("db", VolumeId.random(), 0, iops, waiting));
    List<ServerReport> reports =
        Stream.of("a", "b", "c")
            .map(ServerId::new)
            .map(
                each ->
                    new ServerReport(
                        each,
                        List.of(),
                        each.equals(A) ? List.of() : List.of(new LatePeer(A, 200)),
                        null,
                        volumes,
                        false,
                        null))
            .toList();
    return SpeedReading.allOf(new PlannerInput(reports, Map.of(), Set.of(), false))
        .get(0)
        .waitMillis();
  }

  @Test
  @Tag("D7")
  void theDiskDelaysOfADisturbedServerAreDiscarded() {
    assertThat(waitForABusyDisk(false)).isEqualTo(200);
    assertThat(waitForABusyDisk(true)).isZero();
  }

  private static double waitForABusyDisk(boolean isDisturbed) {
    Activity busy = new Activity(1, 200, 5, 5);
    DiskLoad disk =
        new DiskLoad(
            new DiskOrServer(A, 1, "d1"), "ssd", true, true, 9, 1, 0, busy, null, List.of());
    ServerReport report =
        new ServerReport(A, List.of(disk), List.of(), null, List.of(), false, null, isDisturbed);
    return SpeedReading.allOf(new PlannerInput(List.of(report), Map.of(), Set.of(), false))
        .get(1)
        .waitMillis();
  }

  private static Work work(
      int steps, boolean waitedForReads, int reads, int writes, int asked, int moved) {
    return new Work(1.5, steps, waitedForReads, reads, writes, asked, moved);
  }

  private static double share(Work own, Work others) {
    List<SpeedReading> readings = readings(disk(0, own), others);
    return readings.get(0).rate() / readings.get(1).provenRate();
  }

  private static List<SpeedReading> readings(DiskLoad first, Work others) {
    List<DiskLoad> disks =
        IntStream.range(0, 6).mapToObj(n -> n == 0 ? first : disk(n, others)).toList();
    ServerReport report = new ServerReport(A, disks, List.of(), null, List.of(), false, null);
    return SpeedReading.allOf(new PlannerInput(List.of(report), Map.of(), Set.of(), false))
        .subList(1, 7);
  }

  private static DiskLoad disk(int number, Work work) {
    Speed speed = Speed.of(work, Math.max(work.reads(), work.writes()), 1);
    return new DiskLoad(
        new DiskOrServer(A, number, "d" + number),
        "ssd",
        true,
        true,
        9,
        1,
        0,
        Activity.NONE,
        speed,
        List.of());
  }
}
