package io.sandrift.volume.redundancy;

import static io.sandrift.volume.redundancy.RedundancyFixture.id;
import static io.sandrift.volume.redundancy.RedundancyFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.redundancy.Redundancy.Loss;
import io.sandrift.volume.redundancy.Redundancy.State;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class RedundancyTest {

  @ParameterizedTest
  @CsvSource({
    "1, 1, a, a, '', SINGLE_COPY, 1, DATA_UNREACHABLE",
    "1, 1, a, a, a, UNREACHABLE, 0, DATA_UNREACHABLE",
    "2, 1, ab, ab, '', WHOLE, 2, TOLERATED",
    "2, 1, abc, ac, '', WHOLE, 2, TOLERATED",
    "2, 1, ab, ab, b, DEGRADED, 1, DATA_UNREACHABLE",
    "2, 1, ab, ab, a, FAILING_OVER, 1, DATA_UNREACHABLE",
    "2, 1, ab, a, '', REBUILDING, 1, DATA_UNREACHABLE",
    "2, 1, ab, a, a, UNREACHABLE, 0, DATA_UNREACHABLE",
    "2, 2, ab, a, b, WRITES_WAITING, 1, DATA_UNREACHABLE",
    "3, 2, abc, ab, c, DEGRADED, 2, WRITES_WAIT"
  })
  void theStateFollowsTheMapAndTheServersThatAnswer(
      int wanted,
      int minInSync,
      String replicas,
      String inSync,
      String away,
      State state,
      int copies,
      Loss next) {
    assertThat(
            new RedundancyFixture(wanted, minInSync)
                .partition(replicas, inSync)
                .away(away)
                .judged())
        .extracting(Redundancy::state, Redundancy::copies, Redundancy::nextLoss)
        .containsExactly(state, copies, next);
  }

  @Test
  void membersWithEmptyDisksServeNothingThoughAllRun() {
    assertThat(pair().waiting("ab", 0, false).judged().state()).isEqualTo(State.UNREACHABLE);
  }

  @ParameterizedTest
  @CsvSource({"a, ''", "a, a", "ab, ab", "ba, ab"})
  void aSingleCopyThatMovesLacksNothing(String inSync, String notLeading) {
    assertThat(
            new RedundancyFixture(1, 1)
                .partition("ba", inSync)
                .waiting(notLeading, 9, false)
                .judged()
                .state())
        .isEqualTo(State.SINGLE_COPY);
  }

  @Test
  void anUnsureMemberWaitsForTheAbsentMember() {
    assertThat(pair().waiting("a", 9, true).away("b").judged().awaited())
        .isEqualTo(Set.of(id("b")));
  }

  @Test
  void membersThatAreAllUnsureNeedNoHelp() {
    assertThat(pair().waiting("ab", 9, true).judged().state()).isEqualTo(State.FAILING_OVER);
  }

  @Test
  void aHandOverLacksOnlyAPrimary() {
    assertThat(pair().waiting("ab", 9, false).judged().lacksOnlyAPrimary()).isTrue();
  }

  @Test
  void aLostPrimaryIsNoHandOver() {
    assertThat(pair().away("a").judged().lacksOnlyAPrimary()).isFalse();
  }

  @Test
  void aTakeoverCountsBeforeTheMapShowsIt() {
    VolumeReplicaReport leads =
        new VolumeReplicaReport(
            Map.of(0, new VolumeReplicaReport.Replica(true, 10, false, 0, Set.of())), 0, 0);
    assertThat(pair().away("a").says("b", leads).judged().isServed()).isTrue();
  }

  @Test
  void aRebuildCountsTheCopiesThatAreNotBegunYet() {
    VolumeReplicaReport copying =
        new VolumeReplicaReport(
            Map.of(0, new VolumeReplicaReport.Replica(true, 9, false, 10 << 20, Set.of())),
            30 << 20,
            1 << 20);
    Redundancy volume =
        new RedundancyFixture(2, 1)
            .partition("ab", "a")
            .partition("a", "a")
            .says("a", copying)
            .judged();
    assertThat(RedundancyMessages.summary(volume))
        .endsWith("copying to b, 40MiB left at 1MiB/s, about 41 s");
  }

  @Test
  void aCopyThatIsAsideIsNotSaidToBeCopiedTo() {
    VolumeReplicaReport leads =
        new VolumeReplicaReport(
            Map.of(0, new VolumeReplicaReport.Replica(true, 9, false, 0, Set.of("b"))), 0, 0);
    Redundancy volume = new RedundancyFixture(2, 1).partition("acb", "a").says("a", leads).judged();
    assertThat(RedundancyMessages.summary(volume))
        .endsWith("slow copies are set aside at b; waiting to copy to c");
  }

  @Test
  void onlyTheServerWithTheLastCopyIsIndispensable() {
    Redundancy volume = pair().partition("ac", "a").judged();
    assertThat(ids("abc"))
        .map(volume::lossOf)
        .containsExactly(Loss.DATA_UNREACHABLE, Loss.TOLERATED, Loss.TOLERATED);
  }

  @Test
  void aSurplusCopyMayShareAZone() {
    assertThat(pair().partition("acb", "acb").inOneZone("ab").judged().sharingAZone()).isOne();
  }

  @Test
  void anOnlyCopyOnAFailedDiskIsUnreachable() {
    Redundancy volume =
        new RedundancyFixture(1, 1)
            .partition("a", "a")
            .failed("a", VolumeReplicaReport.Fault.DISK_FAILED)
            .judged();
    assertThat(volume.state()).isEqualTo(State.UNREACHABLE);
    assertThat(RedundancyMessages.summary(volume)).endsWith("a disk is missing or has failed at a");
  }

  @Test
  void anOnlyCopyThatItsServerCannotOpenIsUnreachable() {
    Redundancy volume =
        new RedundancyFixture(2, 1)
            .partition("ab", "a")
            .failed("a", VolumeReplicaReport.Fault.NOT_OPENED)
            .judged();
    assertThat(volume.state()).isEqualTo(State.UNREACHABLE);
    assertThat(RedundancyMessages.summary(volume)).endsWith("can't be opened at a");
  }

  @Test
  void aFailedDiskBesideASoundCopyCostsOnlyThatCopy() {
    assertThat(pair().failed("a", VolumeReplicaReport.Fault.DISK_FAILED).judged().state())
        .isEqualTo(State.DEGRADED);
  }

  @Test
  void aFailedCopyIsNotGivenUpWhileItsServerRuns() {
    Redundancy volume =
        new RedundancyFixture(1, 1)
            .partition("a", "a")
            .failed("a", VolumeReplicaReport.Fault.DISK_FAILED)
            .judged();
    assertThat(
            ForcedRecovery.of(volume, RedundancyFixture.id("b"))
                .obstacle(Set.of(), Set.copyOf(ids("abc")))
                .orElseThrow())
        .startsWith("still registered");
  }

  @Test
  void theDataAreCountedOnce() {
    assertThat(pair().judged().dataBytes(8 << 20)).isEqualTo(4 << 20);
  }

  @Test
  void aCopyOnAFailedDiskDoesNotDoubleTheData() {
    Redundancy volume = pair().failed("a", VolumeReplicaReport.Fault.DISK_FAILED).judged();
    assertThat(volume.dataBytes(8 << 20)).isEqualTo(4 << 20);
  }

  private static RedundancyFixture pair() {
    return new RedundancyFixture(2, 1).partition("ab", "ab");
  }
}
