package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class DiskKeyRotationTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final String OLD = "cd".repeat(32);
  private static final List<String> SERVERS = List.of("a", "b");
  private static final Instant NOW = Instant.parse("2027-01-12T09:00:00Z");

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private ClusterDirectory a;
  private ClusterDirectory b;
  private DiskKeys before;
  private String key;

  @BeforeEach
  void begin(@TempDir Path one, @TempDir Path other) throws IOException {
    a = new ClusterDirectory(one);
    b = new ClusterDirectory(other);
    before = DiskKeys.share(zookeeper, List.of(OLD), false);
    DiskKeys.synchronize(zookeeper, b, 2);
    key = before.beginRotation(zookeeper, NOW).keys().get(0);
    DiskKeys.synchronize(zookeeper, a, 1);
  }

  @Test
  void theNewKeyComesFirstAndTheOldOneStays() throws IOException {
    assertThat(DiskKeys.stored(a)).containsExactly(key, OLD);
    assertThat(DiskKeys.read(zookeeper).holders()).containsExactly(1);
  }

  @Test
  void twoFirstRunsMakeOneKey() {
    assertThat(before.beginRotation(zookeeper, NOW).keys()).containsExactly(key, OLD);
  }

  @Test
  void aCopyOfTheOldKeyDoesNotCountForTheNewOne() throws IOException {
    DiskKeys.noteSaved(b, List.of(OLD));
    DiskKeys.synchronize(zookeeper, b, 2);
    DiskKeys.synchronize(zookeeper, b, 2);

    assertThat(DiskKeys.read(zookeeper).rotation().saved()).isFalse();
  }

  @Test
  void theOldKeyStaysWhileTheNewOneIsUnsaved() {
    report("a");

    assertThat(report("b").keys()).contains(OLD);
  }

  @Test
  void theOldKeyStaysUntilEveryDiskOfEveryServerIsRotated() throws IOException {
    save();

    assertThat(report("a").keys()).contains(OLD);
    assertThat(report("b", "d2").keys()).contains(OLD);
    assertThat(report("b").keys()).containsExactly(key);
  }

  @Test
  void anOldDiskThatArrivesReopensItsServersReport() throws IOException {
    save();
    report("a");

    DiskKeys.reportOldDisks(zookeeper, "a", Set.of("d3"));

    assertThat(report("b").keys()).contains(OLD);
  }

  @Test
  void anOldDiskThatArrivesAfterTheEndIsReported() throws IOException {
    finish();

    DiskKeys.reportOldDisks(zookeeper, "c", Set.of("d1"));

    assertThat(DiskKeys.read(zookeeper).rotation().waitingAmong(List.of("a", "c", "d")))
        .containsExactly("c");
  }

  @Test
  void neitherAReturningMachineNorAKeyFileBringsARetiredKeyBack() throws IOException {
    finish();

    DiskKeys.synchronize(zookeeper, b, 2);

    assertThat(DiskKeys.share(zookeeper, List.of(OLD), true).keys()).containsExactly(key);
    assertThat(Files.readString(b.path().resolve("disk-keys"))).doesNotContain(OLD);
  }

  @Test
  void theRetirementOutlivesZooKeeperEvenIfAStaleMachineReturnsFirst() throws Exception {
    finish();
    loseZooKeeper();

    DiskKeys.synchronize(zookeeper, b, 2);
    DiskKeys.synchronize(zookeeper, a, 1);

    assertThat(DiskKeys.read(zookeeper).keys()).containsExactly(key);
  }

  @Test
  void aZooKeeperFromBeforeTheEndLearnsOfIt() throws Exception {
    byte[] unfinished = zookeeper.getData().forPath(RosterZnodes.PARENT + "/disk-keys");
    finish();
    zookeeper.setData().forPath(RosterZnodes.PARENT + "/disk-keys", unfinished);

    DiskKeys all = DiskKeys.shareStored(zookeeper, a);

    assertThat(all.keys()).containsExactly(key);
    assertThat(all.rotation().finishedAt()).isEqualTo(NOW);
  }

  @Test
  void anUnfinishedRotationOutlivesZooKeeperAndChecksEachMachineAgain() throws Exception {
    save();
    report("a");
    DiskKeys.synchronize(zookeeper, a, 1);
    loseZooKeeper();

    DiskKeys.synchronize(zookeeper, b, 2);
    DiskKeys.synchronize(zookeeper, a, 1);

    assertThat(report("b").keys()).containsExactly(key, OLD);
    assertThat(report("a").keys()).containsExactly(key);
  }

  @Test
  void aReportOfASupersededRotationDoesNotCount() throws IOException {
    save();
    String newest = DiskKeys.read(zookeeper).beginRotation(zookeeper, NOW).keys().get(0);
    DiskKeys.synchronize(zookeeper, a, 1);
    assertThat(DiskKeys.read(zookeeper).rotation().saved()).isFalse();
    save();

    report("a");

    assertThat(report("b").keys()).containsExactly(newest, key, OLD);
  }

  @Test
  void aLaterRotationKeepsEarlierKeysRetired() throws IOException {
    finish();

    DiskKeys.read(zookeeper).beginRotation(zookeeper, NOW);

    assertThat(DiskKeys.shareStored(zookeeper, b).keys()).hasSize(2).doesNotContain(OLD);
  }

  @Test
  void aMemberOfThePreviousReleaseThatDropsTheRecordNeedNotWriteAgain() throws Exception {
    finish();
    zookeeper
        .setData()
        .forPath(
            RosterZnodes.PARENT + "/disk-keys",
            Json.stored(1, Map.of("keys", List.of(key), "holders", List.of(1, 3))));

    DiskKeys all = DiskKeys.shareStored(zookeeper, a);

    assertThat(all.rotation().hasRetired(OLD)).isTrue();
    assertThat(all.holders()).contains(3);
  }

  @Test
  void aDamagedRecordLeavesTheKeysReadable() throws IOException {
    Files.writeString(a.path().resolve("disk-keys"), key + "\n{\"format\":1}\n");

    assertThat(DiskKeys.stored(a)).containsExactly(key);
  }

  @Test
  void aMachineThatLeavesIsTrustedUntilTheAuthorityIsReplaced() {
    List<Machine> one = List.of(new Machine(1, "a", "192.0.2.1", "", false, "", false));
    Roster afterRemoval = new Roster(3, one, List.of());
    assertThat(RevokedMachines.includeAllFormer(zookeeper, new Roster(2, one, List.of()))).isTrue();
    assertThat(RevokedMachines.includeAllFormer(zookeeper, afterRemoval)).isFalse();

    RevokedMachines.note(zookeeper, afterRemoval);

    assertThat(RevokedMachines.includeAllFormer(zookeeper, afterRemoval)).isTrue();
    assertThat(RevokedMachines.includeAllFormer(zookeeper, new Roster(4, one, List.of())))
        .isFalse();
  }

  @Test
  void aMachineThatLeavesAfterAKeyWasMadeKnowsItWhateverTheAuthority() {
    DiskKeyRotation rotation = DiskKeys.read(zookeeper).rotation();
    DiskKeyExposure.note(zookeeper, rotation, rosterWithDepartures(1));
    assertThat(DiskKeyExposure.isPossible(zookeeper, rotation, rosterWithDepartures(1))).isFalse();

    RevokedMachines.note(zookeeper, rosterWithDepartures(2));

    assertThat(DiskKeyExposure.isPossible(zookeeper, rotation, rosterWithDepartures(2))).isTrue();
  }

  @Test
  void anyFormerMachineMayKnowAKeyThatThePreviousReleaseHasMade() {
    DiskKeys keys = DiskKeys.read(zookeeper);
    DiskKeyExposure.note(zookeeper, keys.rotation(), rosterWithDepartures(1));

    DiskKeyRotation next = keys.beginRotation(zookeeper, NOW).rotation();

    assertThat(DiskKeyExposure.isPossible(zookeeper, next, rosterWithDepartures(1))).isTrue();
  }

  private static Roster rosterWithDepartures(int count) {
    Machine first = new Machine(1, "a", "192.0.2.1", "", false, "", false);
    return new Roster(2 + count, List.of(first), List.of());
  }

  private void save() throws IOException {
    DiskKeys.noteSaved(a, DiskKeys.stored(a));
    DiskKeys.synchronize(zookeeper, a, 1);
  }

  private void finish() throws IOException {
    save();
    SERVERS.forEach(this::report);
    DiskKeys.synchronize(zookeeper, a, 1);
  }

  private DiskKeys report(String server, String... oldDisks) {
    return DiskKeys.report(zookeeper, key, server, Set.of(oldDisks), SERVERS, NOW);
  }

  private void loseZooKeeper() throws Exception {
    zookeeper.delete().deletingChildrenIfNeeded().forPath(RosterZnodes.PARENT);
  }
}
