package io.sandrift.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.CatalogCheck.Result;
import io.sandrift.server.store.StoreActivity;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers' disks against a real ZooKeeper, which is stopped, copied and put back. */
@Tag("S12")
@Timeout(120)
@Tag("gate")
class CatalogCheckTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final VolumeId ANY = VolumeId.random();

  @TempDir private Path directory;
  private final List<AutoCloseable> running = new ArrayList<>();
  private TestingServer server;
  private CuratorFramework zookeeper;

  @BeforeEach
  void createAVolume() throws Exception {
    startZooKeeper();
    create("db");
  }

  @AfterEach
  void stopZooKeeper() throws Exception {
    stopServers();
    zookeeper.close();
    server.close();
  }

  @Test
  void aServerThatRestartsIsCurrent() throws Exception {
    start(A);
    create("more");
    stopServers();
    catalog().delete(new VolumeName("db"));

    assertThat(open(A).atStart()).isInstanceOf(Result.Current.class);
  }

  @Test
  void aDiskFromBeforeTheLastStartIsOld() throws Exception {
    start(A);
    stopServers();
    copy("a", "backup");
    start(A);
    stopServers();
    putBack("backup", "a");

    assertThat(open(A).atStart()).isInstanceOf(Result.OldDisk.class);
  }

  @Test
  void aDiskThatWasCopiedWhileItsServerRanIsOldAfterTheNextRaise() throws Exception {
    CatalogCheck check = start(A);
    copy("a", "backup");
    check.raiseCounter();
    stopServers();
    putBack("backup", "a");

    assertThat(open(A).atStart()).isInstanceOf(Result.OldDisk.class);
  }

  @Test
  void aDiskFromBeforeTheUpgradeIsOld() throws Exception {
    start(A);
    stopServers();
    Files.move(directory.resolve("a"), directory.resolve("newer"));

    assertThat(open(A).atStart()).isInstanceOf(Result.OldDisk.class);
  }

  @Test
  void aZooKeeperFromBeforeTheLastStartIsOldThoughNoVolumeChanged() throws Exception {
    start(A);
    backUpZooKeeper();
    start(A);
    restoreZooKeeper();

    assertThat(open(A).atStart()).isInstanceOf(Result.OldCatalog.class);
  }

  @Test
  void aZooKeeperThatLacksOnlyADeletionIsOld() throws Exception {
    create("more");
    CatalogCheck check = start(A);
    copy("zookeeper", "backup");
    zookeeper.delete().forPath(ZooKeeperVolumeCatalog.path(new VolumeName("more")));
    check.save(ANY).get();
    restoreZooKeeper();

    assertThat(open(A).atStart()).isInstanceOf(Result.OldCatalog.class);
  }

  @Test
  void aRunningServerConnectsToAZooKeeperThatHasContinuedWithoutIt() throws Exception {
    CatalogCheck check = start(A);
    create("more");
    zookeeper.setData().forPath(ZooKeeperVolumeCatalog.path(new VolumeName("more")));
    check.save(ANY).get();
    backUpZooKeeper();
    zookeeper.delete().forPath(ZooKeeperVolumeCatalog.path(new VolumeName("more")));

    assertThat(admits(check)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"creation", "change", "deletion", "counter"})
  void aRunningServerStaysAwayFromAZooKeeperThatLacksOnlyThis(String last) throws Exception {
    String more = ZooKeeperVolumeCatalog.path(new VolumeName("more"));
    create("more");
    CatalogCheck check = start(A);
    copy("zookeeper", "backup");
    switch (last) {
      case "creation" -> create("new");
      case "change" -> zookeeper.setData().forPath(more);
      case "deletion" -> zookeeper.delete().forPath(more);
      default -> check.raiseCounter();
    }
    check.save(ANY).get();
    restoreZooKeeper();

    assertThat(admits(check)).isFalse();
    assertThat(check.contradiction()).isDone();
  }

  @Test
  void aRunningServerStaysAwayFromAnEmptyZooKeeper() throws Exception {
    CatalogCheck check = start(A);
    emptyZooKeeper();

    assertThat(admits(check)).isFalse();
  }

  @Test
  void oneServersContradictionStopsThoseThatAgree() throws Exception {
    start(A);
    start(B);
    backUpZooKeeper();
    start(A);
    restoreZooKeeper();
    CatalogCheck stale = start(B);

    open(A).atStart();

    assertThat(stale.contradiction().get()).contains("older than the data, says server a");
    assertThatThrownBy(() -> stale.save(ANY).get()).hasMessageContaining("older than the data");
    assertThat(open(B).atStart())
        .isInstanceOfSatisfying(
            Result.OldCatalog.class, found -> assertThat(found.isAhead()).isFalse());
  }

  @Test
  void anEmptiedDiskThatRanWithAnotherZooKeeperInBetweenIsOld() throws Exception {
    start(A).raiseCounter();
    stopZooKeeper();
    Files.move(directory.resolve("zookeeper"), directory.resolve("backup"));
    Files.move(directory.resolve("a"), directory.resolve("newer"));
    startZooKeeper();
    start(A);
    restoreZooKeeper();

    assertThat(open(A).atStart()).isInstanceOf(Result.OldDisk.class);
  }

  @Test
  void anEmptyZooKeeperLeavesTheSavedCatalogAlone() throws Exception {
    start(A);
    emptyZooKeeper();

    CatalogCheck check = open(A);

    assertThat(check.atStart()).isInstanceOf(Result.OldCatalog.class);
    assertThat(check.saved().hasVolumes()).isTrue();
  }

  @Test
  void anotherClustersZooKeeperIsRefusedAndNotTouched() throws Exception {
    start(A);
    emptyZooKeeper();
    create("theirs");
    start(B);

    assertThatThrownBy(open(A)::atStart).hasMessageContaining("another cluster");
    assertThat(zookeeper.checkExists().forPath(CatalogPaths.OUTDATED)).isNull();
  }

  @Test
  void absentServersStayCheckedWhileZooKeeperKeepsRunning() throws Exception {
    start(A);
    start(B);
    stopServers();

    assertThat(start(A).isChecked(B)).isTrue();
  }

  @Test
  void afterAFullStopAServerIsUncheckedUntilItStarts() throws Exception {
    start(A);
    start(B);
    backUpZooKeeper();

    CatalogCheck first = start(A);
    assertThat(first.isChecked(B)).isFalse();

    start(B);
    await().atMost(Duration.ofMinutes(1)).until(() -> first.isChecked(B));
  }

  @Test
  void aRunningServerConfirmsAbsentOnesWhenTheListStartsAnew() throws Exception {
    start(B);
    stopServers();
    CatalogCheck first = start(A);

    zookeeper
        .setData()
        .forPath(CatalogPaths.CHECKED, CheckedServers.encode(Set.of(new ServerId("c")), 1));

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(zookeeper.getData().forPath(CatalogPaths.CHECKED))
                    .asString()
                    .contains("\"a\"", "\"b\"", "\"c\""));
    assertThat(first.isChecked(B)).isTrue();
  }

  @Test
  void aServerOfAnEarlierVersionIsNotWaitedFor() throws Exception {
    assertThat(start(A).isChecked(B)).isTrue();
  }

  @Test
  void aLineageIsServedOnceMostServersHaveCheckedButFreedOnlyOnceAllHave() throws Exception {
    ServerId c = new ServerId("c");
    Volume db = catalog().find(new VolumeName("db")).orElseThrow();
    PartitionMap map =
        new PartitionMaps(zookeeper)
            .findOrPlace(LineageSpec.of(db), () -> List.of(PartitionState.first(List.of(A, B, c))));
    for (ServerId id : List.of(A, B, c)) {
      start(id);
    }
    backUpZooKeeper();
    CatalogGuard guard = guard(start(A));
    Lineage lineage = Lineage.plain(db.id());

    assertThatThrownBy(() -> guard.beforeOpening(lineage)).hasMessageContaining("--is-off b,c");
    assertThat(guard.mayChange(map)).isFalse();

    start(B);
    guard.beforeOpening(lineage);
    assertThat(guard.mayChange(map)).isTrue();
    assertThatThrownBy(() -> guard.beforeCollecting(lineage)).hasMessageContaining("--is-off c");
    assertThatThrownBy(() -> guard.beforeFreeing(map).get()).hasMessageContaining("--is-off c");

    guard.waive(Set.of(c));
    guard.beforeCollecting(lineage);
    guard.beforeFreeing(map).get();
  }

  @Test
  void aDiskThatTakesNoCopyStopsCollectingButNotServing() throws Exception {
    Files.createDirectories(directory.resolve("a/catalog.v1.new/in-the-way"));
    CatalogGuard guard = guard(start(A));

    guard.beforeOpening(Lineage.plain(ANY));
    assertThatThrownBy(() -> guard.beforeCollecting(Lineage.plain(ANY)))
        .hasMessageContaining("can't be written");
  }

  private CatalogGuard guard(CatalogCheck check) {
    CatalogCache catalogCache = new CatalogCache(zookeeper);
    running.add(catalogCache);
    catalogCache.start();
    LegacyLineageMigration none =
        new LegacyLineageMigration(
            directory.resolve("none"), zookeeper, catalog(), catalogCache, InstantSource.system());
    return new CatalogGuard(check, catalogCache, none, () -> new StoreActivity(0, 0, 0, false));
  }

  private CatalogCheck open(ServerId id) throws Exception {
    CuratorFramework session = connect();
    CatalogCheck check =
        new CatalogCheck(
            session, id, UUID.randomUUID(), directory.resolve(id.value()), () -> false);
    running.addAll(List.of(check, session));
    return check;
  }

  private CatalogCheck start(ServerId id) throws Exception {
    CatalogCheck check = open(id);
    assertThat(check.atStart()).isInstanceOf(Result.Current.class);
    check.begin();
    return check;
  }

  /** As by a kill: no counter is raised. */
  private void stopServers() throws Exception {
    for (AutoCloseable part : running) {
      part.close();
    }
    running.clear();
  }

  private boolean admits(CatalogCheck check) throws Exception {
    return check.admits(zookeeper.getZookeeperClient().getZooKeeper());
  }

  private void create(String name) {
    catalog()
        .create(
            VolumeProperties.read(
                new VolumeName(name),
                JsonNodeFactory.instance
                    .objectNode()
                    .put("sizeBytes", 1 << 20)
                    .put("partitions", 1)));
  }

  private VolumeCatalog catalog() {
    return new ZooKeeperVolumeCatalog(zookeeper, InstantSource.system());
  }

  private void startZooKeeper() throws Exception {
    server =
        new TestingServer(
            new InstanceSpec(
                Files.createDirectories(directory.resolve("zookeeper")).toFile(),
                -1,
                -1,
                -1,
                false,
                -1),
            true);
    zookeeper = connect();
  }

  private CuratorFramework connect() throws InterruptedException {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100));
    client.start();
    client.blockUntilConnected();
    return client;
  }

  private void backUpZooKeeper() throws Exception {
    stopZooKeeper();
    copy("zookeeper", "backup");
    startZooKeeper();
  }

  private void restoreZooKeeper() throws Exception {
    stopZooKeeper();
    putBack("backup", "zookeeper");
    startZooKeeper();
  }

  private void emptyZooKeeper() throws Exception {
    Files.createDirectory(directory.resolve("backup"));
    restoreZooKeeper();
  }

  private void copy(String from, String to) throws IOException {
    Path source = directory.resolve(from);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(to).resolve(source.relativize(file)));
      }
    }
  }

  private void putBack(String backup, String place) throws IOException {
    Files.move(directory.resolve(place), directory.resolve("lost"));
    Files.move(directory.resolve(backup), directory.resolve(place));
  }
}
