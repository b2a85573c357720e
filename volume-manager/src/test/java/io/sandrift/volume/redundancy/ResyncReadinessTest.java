package io.sandrift.volume.redundancy;

import static io.sandrift.volume.redundancy.RedundancyFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ResyncReadinessTest {

  @Test
  void aServerWithAStaleCopyIsNotReady() {
    assertThat(ready(pair().partition("ab", "a").partition("ca", "ca"), "abc"))
        .isEqualTo(ids("ac"));
  }

  @Test
  void theOthersStayReadyWhileAServerIsDown() {
    assertThat(ready(pair().partition("ab", "a").partition("cb", "c").away("b"), "ac"))
        .isEqualTo(ids("ac"));
  }

  @Test
  void theFirstServerStaysReadyWhenAllAreBehind() {
    RedundancyFixture all = pair().partition("ab", "a").partition("bc", "b").partition("ca", "c");
    assertThat(ready(all, "abc")).isEqualTo(ids("a"));
  }

  @Test
  void aServerWithAFailedDiskIsNotTheOneThatStaysReady() {
    RedundancyFixture scene =
        pair()
            .partition("bc", "b")
            .partition("cb", "c")
            .failed("a", VolumeReplicaReport.Fault.DISK_FAILED);
    assertThat(ready(scene, "bc")).isEqualTo(ids("b"));
  }

  @Test
  void aCopyThatWaitsForAStoppedServerDoesNotBlockAColdStart() {
    assertThat(ready(pair().partition("cb", "c").away("c"), "ab")).isEqualTo(ids("ab"));
  }

  @Test
  void aStaleCopyCountsWhileItsSourceRunsButDoesNotAnswer() {
    assertThat(ready(pair().partition("ca", "c").away("bc"), "abc")).isEqualTo(ids("bc"));
  }

  @Test
  void aCopyThatOnlyMovesLeavesItsServerReady() {
    assertThat(ready(pair().partition("abc", "ab"), "abc")).isEqualTo(ids("abc"));
  }

  @Test
  void aServerThatCannotOpenItsCopyIsNotReady() {
    assertThat(
            ready(
                pair().partition("ab", "ab").failed("b", VolumeReplicaReport.Fault.NOT_OPENED),
                "abc"))
        .isEqualTo(ids("ac"));
  }

  private static RedundancyFixture pair() {
    return new RedundancyFixture(2, 1);
  }

  private static List<ServerId> ready(RedundancyFixture scene, String working) {
    ResyncReadiness catchingUp =
        new ResyncReadiness(
            List.of(scene.judged()), Set.copyOf(ids(working)), Set.copyOf(ids(working)));
    return ids(working).stream().filter(catchingUp::isReady).toList();
  }
}
