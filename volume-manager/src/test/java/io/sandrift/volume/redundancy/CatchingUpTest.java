package io.sandrift.volume.redundancy;

import static io.sandrift.volume.redundancy.Scene.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CatchingUpTest {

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
    Scene all = pair().partition("ab", "a").partition("bc", "b").partition("ca", "c");
    assertThat(ready(all, "abc")).isEqualTo(ids("a"));
  }

  @Test
  void aServerWithAFailedDiskIsNotTheOneThatStaysReady() {
    Scene scene =
        pair().partition("bc", "b").partition("cb", "c").failed("a", Report.Fault.DISK_FAILED);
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
    assertThat(ready(pair().partition("ab", "ab").failed("b", Report.Fault.NOT_OPENED), "abc"))
        .isEqualTo(ids("ac"));
  }

  private static Scene pair() {
    return new Scene(2, 1);
  }

  private static List<ServerId> ready(Scene scene, String working) {
    CatchingUp catchingUp =
        new CatchingUp(List.of(scene.judged()), Set.copyOf(ids(working)), Set.copyOf(ids(working)));
    return ids(working).stream().filter(catchingUp::isReady).toList();
  }
}
