package io.sandrift.server.hosting.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.isolation.IsolationRule.ProbeResult;
import io.sandrift.server.hosting.isolation.IsolationRule.Verdict;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** As server a sees it. A partition is written as replicas/set, with a letter for each server. */
@Tag("S12")
class IsolationRuleTest {

  private final IsolationRule rule = new IsolationRule(new ServerId("a"));

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the others kept serving, ONLY_ZOOKEEPER, ab/b ca/c, abc, LEFT_BEHIND",
    "single copies don't hold it, ONLY_ZOOKEEPER, ab/b a/a a/a, abc, LEFT_BEHIND",
    "ZooKeeper is gone too, NOBODY, ab/ab ca/ca, abc, REACHES_NOBODY",
    "it is only behind, A_SERVER, ab/b ca/c, abc, SERVES",
    "a survivor before its takeover, ONLY_ZOOKEEPER, ab/ab ca/ca bc/bc, abc, SERVES",
    "a survivor that leads, ONLY_ZOOKEEPER, ab/a bc/bc cb/cb, abc, SERVES",
    "a survivor that loses ZooKeeper, NOBODY, ab/a bc/bc cb/cb, abc, SERVES",
    "a survivor that was joining one, ONLY_ZOOKEEPER, ab/a ab/a ba/b, ab, SERVES",
    "those that kept serving are dead, ONLY_ZOOKEEPER, ab/b ca/c, a, SERVES",
    "two took each other out, ONLY_ZOOKEEPER, ab/a ba/b, ab, SERVES",
    "it only forwards, ONLY_ZOOKEEPER, bc/bc cb/cb, abc, LEFT_BEHIND",
    "nobody has replicas, NOBODY, a/a b/b c/c, abc, SERVES"
  })
  void onlyAServerThatIsCutOffStepsAside(
      String story, ProbeResult heard, String partitions, String registered, Verdict expected) {
    hear(heard, IsolationRule.SILENT_ROUNDS);
    assertThat(judge(partitions, registered)).as(story).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the others kept serving, ab/b ca/c, DISK_HANGS",
    "all disks hang, ab/ab ca/ca, SERVES",
    "it has most of the last copies, ab/a ab/a ba/b, SERVES"
  })
  void aServerWhoseDiskHangsStepsAsideOnceItIsReplaced(
      String story, String partitions, Verdict expected) {
    rule.endRound(ProbeResult.A_SERVER, true);
    assertThat(judge(partitions, "abc")).as(story).isEqualTo(expected);
  }

  @Test
  void serverReturnsWhenItsDiskAnswersAgain() {
    rule.endRound(ProbeResult.A_SERVER, true);
    hear(ProbeResult.A_SERVER, 1);
    assertThat(judge("ab/b", "ab")).isEqualTo(Verdict.SERVES);
  }

  @Test
  void shortSilenceIsTolerated() {
    hear(ProbeResult.NOBODY, IsolationRule.SILENT_ROUNDS - 1);
    assertThat(judge("ab/b", "ab")).isEqualTo(Verdict.SERVES);
  }

  @Test
  void aSlowZooKeeperIsNotTakenForGone() {
    hear(ProbeResult.ONLY_ZOOKEEPER, IsolationRule.SILENT_ROUNDS);
    hear(ProbeResult.NOBODY, IsolationRule.SILENT_ROUNDS - 1);
    assertThat(judge("ab/ab", "ab")).isEqualTo(Verdict.SERVES);
  }

  @Test
  void serverReturnsAfterOneAnswer() {
    hear(ProbeResult.NOBODY, IsolationRule.SILENT_ROUNDS);
    hear(ProbeResult.A_SERVER, 1);
    assertThat(judge("ab/b", "ab")).isEqualTo(Verdict.SERVES);
  }

  @ParameterizedTest
  @CsvSource({"ab/a ba/b, true", "bc/bc, true", "ab/a ba/a, false", "a/a b/b, false"})
  void serverGivesUpOnlyReplicatedVolumesThatNeedOthers(String volume, boolean isGivenUp) {
    assertThat(rule.stopsServing(entries(volume).toList())).isEqualTo(isGivenUp);
  }

  @ParameterizedTest
  @CsvSource({"ab/b ac/c, 1, true", "ab/b ac/a, 1, false", "ab/b ac/c, 2, false"})
  void serverIsSpareOnlyIfTheOtherCopiesAreInSyncAndTakeWrites(
      String volume, int minInSync, boolean isSpare) {
    assertThat(rule.isSpare(entries(volume).toList(), 2, minInSync)).isEqualTo(isSpare);
  }

  private void hear(ProbeResult heard, int rounds) {
    for (int i = 0; i < rounds; i++) {
      rule.endRound(heard, false);
    }
  }

  private Verdict judge(String partitions, String registered) {
    return rule.judge(entries(partitions), Set.copyOf(servers(registered)));
  }

  private static Stream<PartitionState> entries(String partitions) {
    return Stream.of(partitions.split(" "))
        .map(partition -> partition.split("/"))
        .map(parts -> new PartitionState(1, servers(parts[0]), servers(parts[1])));
  }

  private static List<ServerId> servers(String letters) {
    return letters.chars().mapToObj(Character::toString).map(ServerId::new).toList();
  }
}
