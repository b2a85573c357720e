package io.sandrift.acceptance.disks;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.settings.ServerSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers of different sizes, and what the status says of their space. */
@Tag("D3")
@Tag("long")
class UnequalServersIT {
  @TempDir private Path directory;
  private TestingServer zookeeper;
  private final List<RestartableNode> servers = new ArrayList<>();

  @BeforeEach
  void startZooKeeper() throws Exception {
    zookeeper = TestZooKeeper.start();
  }

  @AfterEach
  void stop() throws Exception {
    RestartableNode.closeAll(servers.toArray(RestartableNode[]::new));
    zookeeper.close();
  }

  @Test
  void aSmallZoneIsNotFilledAndCopiesSpreadOnceItHasRoom() throws Exception {
    RestartableNode a = server("a", "old", 100);
    RestartableNode.startAll(a, server("b", "old", 100));
    a.run("volume create db --size 64MiB --partitions 16 --replicas 2");
    a.volume("db").write(1, 0, 32 * MIB);

    server("c", "new", 16).start();
    a.eventually("cluster status", "db; zone new lacks free space");
    assertThat(TestDisks.usedBytes(a, "c", "data-dir")).isLessThan(14 * MIB);

    server("d", "new", 100).start();
    a.eventually("volume show db -o json", "\"sharingAZone\" *: *0");
    a.volume("db").assertHolds(1, 0, 32 * MIB);
  }

  @Test
  void aLossThatWasForetoldToLackRoomFillsNoServer() throws Exception {
    RestartableNode a = server("a", "a", 50);
    RestartableNode c = server("c", "c", 50);
    RestartableNode.startAll(a, server("b", "b", 50), c);
    a.run("volume create db --size 48MiB --partitions 12 --replicas 2");
    a.volume("db").write(1, 0, 48 * MIB);

    a.eventually("cluster alerts", "SafeSpaceLow");
    a.eventually("cluster capacity", "hosts can still write 19.5MiB; 0B if a lost server");
    assertThat(a.run("cluster capacity --without c"))
        .contains("no volume stops", "0B are copied", "too few copies", "db.");
    assertThat(a.run(3, "cluster capacity --without e")).contains("no server or zone 'e'");

    c.stop();
    a.eventually("cluster status", "no free space for them");
    assertThat(TestDisks.usedBytes(a, "a", "data-dir")).isLessThanOrEqualTo(45 * MIB);
    assertThat(TestDisks.usedBytes(a, "b", "data-dir")).isLessThanOrEqualTo(45 * MIB);
  }

  @Test
  void aPartitionThatOutgrowsItsDiskIsNamedBeforeAndAfterwards() throws Exception {
    RestartableNode a = server("a", "a", 16);
    a.start();
    TestDisks.add(a, "a", "d1", "d2");
    assertThat(a.run("volume create db --size 24MiB --partitions 1"))
        .contains("may grow to 24MiB, which fits no disk", "--partitions 64");

    a.volume("db").write(1, 0, 14 * MIB);

    a.eventually("cluster status", "partition 0 of volume 'db' outgrows disk a:d");
    assertThat(a.run("cluster capacity --without a:d1") + a.run("cluster capacity --without a:d2"))
        .containsOnlyOnce("these volumes stop: db");
  }

  @Test
  void linkedClonesThatOutgrowTheirPartitionsAreNamedOnAnEmptyDisk() throws Exception {
    RestartableNode a = server("a", "a", 60);
    a.start();
    assertThat(a.run("volume create base --size 4MiB --partitions 1")).doesNotContain("may grow");
    for (String clone : List.of("one", "two", "three")) {
      assertThat(a.run("cluster status")).doesNotContain("outgrows");
      a.run("volume create " + clone + " --from base");
      a.volume(clone).write(1, 0, 4 * MIB);
    }

    a.eventually("cluster status", "volume 'base' outgrows disk a:data-dir.*linked clones");
  }

  @Test
  void theAdvisedCopyHasAllThatTheHostWroteAndEndsTheWarning() throws Exception {
    RestartableNode a = server("a", "a", 60);
    a.start();
    String warning = a.run("volume create db --size 12MiB --partitions 1");
    a.volume("db").write(1, 0, 12 * MIB);
    Matcher advice =
        Pattern.compile("exceeds a sixth.*first stop the volume's hosts.*'sandrift ([^']*)'")
            .matcher(warning);
    assertThat(advice.find()).as(warning).isTrue();
    a.eventually("cluster status", "outgrows");

    a.run(advice.group(1).replace("NEW", "db2"));

    a.volume("db2").assertHolds(1, 0, 12 * MIB);
    a.run("volume delete db --yes");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !a.run("cluster status").contains("outgrows"));
  }

  /** The steps of "More partitions" in limits.md. */
  @Test
  void aCopyByIncrementsLosesNoWriteOfAHostThatStopsOnlyForTheLast() throws Exception {
    RestartableNode a = server("a", "a", 200);
    a.start();
    a.run("volume create db --size 8MiB --partitions 1");
    a.volume("db").write(1, 0, 8 * MIB);
    AtomicBoolean isStopped = new AtomicBoolean();
    AtomicInteger writes = new AtomicInteger();
    FutureTask<Void> host =
        new FutureTask<>(
            () -> {
              while (!isStopped.get()) {
                int n = writes.get();
                a.volume("db").write(2 + n % 100, n % 128 * 65_536L, 4096);
                writes.incrementAndGet();
              }
              return null;
            });
    new Thread(host, "host").start();
    try {
      a.run("volume create db2 --size 8MiB --partitions 256");
      copySnapshot(a, "s1", "");
      copySnapshot(a, "s2", " --since s1");
      int copied = writes.get();
      await().until(() -> writes.get() > copied + 1 || host.isDone());
    } finally {
      isStopped.set(true);
    }
    host.get();
    assertThat(Arrays.equals(a.volume("db2").read(0, 8 * MIB), a.volume("db").read(0, 8 * MIB)))
        .isFalse();

    copySnapshot(a, "last", " --since s2");

    assertThat(Arrays.mismatch(a.volume("db2").read(0, 8 * MIB), a.volume("db").read(0, 8 * MIB)))
        .isEqualTo(-1);
    assertThat(a.run("volume show db2 -o json")).containsPattern("\"partitions\" *: *256");
  }

  private void copySnapshot(RestartableNode server, String name, String since) {
    Path file = directory.resolve(name + ".export");
    server.run("snapshot create db:" + name);
    server.run("volume export db --snapshot " + name + since + " --to " + file);
    server.run("volume import db2 --from " + file + " --verify");
  }

  @Test
  void anIndependentCloneGetsAtLeastTheDefaultPartitionsForItsSize() throws Exception {
    RestartableNode a = server("a", "a", 16);
    a.start();
    a.run("volume create db --size 4MiB");

    assertThat(
            a.run("volume create big --from db --independent --size 9TiB --label team=red -o json"))
        .containsPattern("\"partitions\" *: *128")
        .contains("red");
    assertThat(a.run("volume create few --from db --independent --partitions 2 -o json"))
        .containsPattern("\"partitions\" *: *2\\b");
  }

  @Test
  void aRebuildThatFitsNoSingleDiskIsNotPromised() throws Exception {
    RestartableNode a = server("a", "a", 100);
    RestartableNode b = server("b", "b", 100);
    RestartableNode.startAll(a, b);
    a.run("volume create db --size 12MiB --partitions 1 --replicas 2");
    a.volume("db").write(1, 0, 12 * MIB);
    RestartableNode c = server("c", "c", 10);
    c.start();
    TestDisks.add(c, "c", "d1", "d2", "d3");

    a.eventually("cluster alerts", "SafeSpaceLow.*already.*each whole partition");
    assertThat(a.run("cluster capacity")).contains("; 0B if a lost server");
    assertThat(a.run("cluster capacity --without b")).contains("0B are copied", "too few copies");
    b.stop();
    a.eventually("cluster status", "no free space for them");
  }

  @Test
  void aPromisedRebuildGoesToTheOnlyDiskWhereItFits() throws Exception {
    RestartableNode c = server("c", "c", 20).with(ServerSettings.SERVER_WEIGHT, "0.01");
    c.start();
    c.run("balance set off");
    TestDisks.add(c, "c", "d1", "d2", "d3", "d4", "d5", "d6");
    c.run("volume create ballast --size 48MiB --partitions 48 --replicas 1");
    c.volume("ballast").write(1, 0, 48 * MIB);
    c.run("disk add --directory " + Files.createDirectories(c.disks().resolve("empty")));
    RestartableNode a = server("a", "a", 100);
    RestartableNode b = server("b", "b", 100);
    RestartableNode.startAll(a, b);
    a.run("volume create db --size 11MiB --partitions 1 --replicas 2");
    a.volume("db").write(1, 0, 11 * MIB);
    a.eventually("cluster capacity --without b", "11MiB are copied");

    b.stop();

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> TestDisks.usedBytes(a, "c", "empty") == 11 * MIB);
    a.awaitWhole("db");
  }

  @Test
  void aNewVolumeUsesNearlyFullServersIfTheOthersLackTheSpace() throws Exception {
    RestartableNode a = server("a", "a", 100);
    RestartableNode.startAll(a, server("b", "b", 100));
    a.run("balance set off");
    a.run("volume create old --size 91MiB --replicas 2");
    a.volume("old").write(1, 0, 91 * MIB);
    RestartableNode.startAll(server("c", "c", 8), server("d", "d", 8));
    a.eventually("cluster capacity", "(?s)91MiB.*91MiB.*c +8MiB.*d +8MiB");

    a.run("volume create db --size 12MiB --partitions 12 --replicas 2");

    a.volume("db").write(2, 0, 12 * MIB);
    a.awaitWhole("db");
  }

  @Test
  void aLargeVolumeGetsMorePartitions() throws Exception {
    RestartableNode a = server("a", "a", 16);
    a.start();
    assertThat(a.run("volume create db --size 16TiB -o json"))
        .containsPattern("\"partitions\" *: *128");
  }

  private RestartableNode server(String id, String zone, int mebibytes) throws Exception {
    RestartableNode server =
        new RestartableNode(directory.resolve(id), id, zookeeper.getConnectString())
            .with(ServerSettings.SERVER_ZONE, zone)
            .with(ServerSettings.STORE_CAPACITY, mebibytes + "MiB")
            .with(ServerSettings.REPLICATION_REBUILD_AFTER, "5s");
    servers.add(server);
    return server;
  }
}
