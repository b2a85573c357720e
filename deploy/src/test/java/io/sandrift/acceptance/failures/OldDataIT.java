package io.sandrift.acceptance.failures;

import static io.sandrift.acceptance.TestVolume.KIB;
import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Ports;
import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.Membership;
import io.sandrift.server.recovery.CatalogPaths;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.lineage.Lineages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers, whose data directories or ZooKeeper are put back from a backup, or lost. */
@Tag("S12")
@Tag("long")
@SideBySide
class OldDataIT {
  @TempDir private Path directory;
  private TestingServer zookeeper;
  private RestartableNode a;
  private RestartableNode b;

  @BeforeEach
  void startTwoServersWithData() throws Exception {
    startZooKeeper(Ports.next());
    a = new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
    b = new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString());
    RestartableNode.startAll(a, b);
    a.run("volume create db --size 4MiB --partitions 4 --replicas 2");
    write("db", 1);
    a.awaitWhole("db");
  }

  @AfterEach
  void stop() throws IOException {
    RestartableNode.closeAll(a, b);
    zookeeper.close();
  }

  @Test
  void aRestoredDirectoryLeadsOnlyOnTheOperatorsWord() throws Exception {
    a.run("volume create single --size 4MiB --partitions 4 --replicas 1");
    write("single", 1);
    backUpBAndWrite(2);
    stopAfterBProceededAlone();
    restore(b.data);

    b.start();
    a.start();

    a.eventually("cluster alerts", "DiskRestored.*only copy in sync of parts of db, single");
    a.eventually(
        "cluster status -o wide",
        "(?s)volume db .*can't be reached.*volume single .*can't be reached");
    a.eventually("volume map db --partitions", "stale");
    assertThat(a.run(ExitCode.CONFLICT, "volume recover db --from b --accept-loss --yes"))
        .contains("--from a");
    a.run("volume recover db --from a --accept-loss --yes");
    a.awaitData("db", 2);
    assertThat(a.run("volume recover single --from b --accept-loss --yes")).contains("stale");
    a.awaitData("single", 1);
    a.awaitWhole("db");
    a.stopSpare();
    b.awaitData("db", 2);
  }

  @Test
  void aRestoredDirectoryRenewsTheMarkOfAVolumeThatWasDeletedSince() throws Exception {
    a.run("volume create gone --size 4MiB --partitions 4 --replicas 2");
    write("gone", 1);
    String id = Json.MAPPER.readTree(a.run("volume show gone -o json")).path("id").asText();
    backUpBAndWrite(2);
    b.close();
    a.run("volume delete gone --yes --now");
    try (CuratorFramework client =
        Ensemble.at(zookeeper.getConnectString()).client(Duration.ofSeconds(10))) {
      client.start();
      // As the sweep does, once all servers have freed the volume.
      String mark = ZnodeTree.DELETED.path() + "/" + id;
      client
          .create()
          .orSetData()
          .forPath(ZnodeTree.FREED.path(), id.getBytes(StandardCharsets.UTF_8));
      client.delete().forPath(mark);
      CompletableFuture<EventType> event = new CompletableFuture<>();
      client
          .checkExists()
          .usingWatcher((Watcher) heard -> event.complete(heard.getType()))
          .forPath(mark);
      restore(b.data);

      b.start();

      assertThat(event.get(1, TimeUnit.MINUTES)).isEqualTo(EventType.NodeCreated);
    }
    b.awaitData("db", 2);
  }

  @Test
  void aDirectoryFromBeforeAMergeOfRollbacksCountsAsEmptyAndSaysWhy() throws Exception {
    a.run("snapshot create db:first");
    rollBackAndDelete("first");
    a.run("snapshot create db:kept");
    write("db", 2);
    a.run("snapshot create db:second");
    backUpBAndWrite(2);
    a.run("snapshot delete db:kept --yes");
    rollBackAndDelete("second");
    awaitBranches(2);
    stopAfterBProceededAlone();
    restore(b.data);

    a.launch();
    b.start();
    a.awaitStarted();

    a.eventually("cluster alerts", "DiskRestored.*copies of db count as empty.*merged since");
    a.eventually("volume map db --partitions", "b empty");
    a.run("volume recover db --from a --accept-loss --yes");
    a.awaitWhole("db");
    a.stopSpare();
    b.awaitData("db", 2);
  }

  @Test
  void aCopyOfARunningServerIsRefusedAndLeavesTheOriginalInSync() throws Exception {
    backUpBAndWrite(1);

    try (RestartableNode copy =
        new RestartableNode(directory.resolve("backup"), "b", zookeeper.getConnectString())) {
      assertThatThrownBy(copy::start).hasMessageContaining("server b, which is running");
    }

    assertThat(a.run("volume show db")).contains("every partition has 2 copies in sync");
    a.stopSpare();
    b.awaitData("db", 1);
  }

  @Test
  void aStaleServerWaitsWithAnOldZooKeeperAndTheRecoveryKeepsTheNewestData() throws Exception {
    a.stopSpare();
    b.volume("db").write(1, 0, 64 * KIB);
    b.close();
    backUpZooKeeper();
    a.start();
    a.eventually("cluster alerts", "CatalogOutdated.*--is-off b");
    a.run("cluster recover --is-off b --yes");
    a.eventually("volume recover db --from a --is-off b --accept-loss --yes", "Recovered");
    a.awaitData("db", 1);
    write("db", 2);
    a.close();
    restoreZooKeeper();

    b.start();
    assertThatIOException()
        .isThrownBy(() -> b.volume("db").read(0, 64 * KIB))
        .withMessageContaining("service unavailable");
    b.run(1, "cluster status --check");
    a.launch();

    b.eventually("cluster alerts", "CatalogOutdated.*older than the data");
    b.eventually("cluster recover", "volume +decided +1 +db");
    b.run("cluster recover --yes");
    b.awaitData("db", 2);
  }

  @Test
  void runningServersLeaveNoTraceInARestoredZooKeeperBeforeTheyWait() throws Exception {
    backUp(directory.resolve("zookeeper"));
    a.run("volume create new --size 4MiB");
    write("new", 2);
    restoreZooKeeper();

    for (RestartableNode server : List.of(a, b)) {
      server.eventually("cluster alerts", "CatalogOutdated");
    }

    try (CuratorFramework client =
        Ensemble.at(zookeeper.getConnectString()).client(Duration.ofSeconds(10))) {
      client.start();
      assertThat(client.checkExists().forPath(Membership.SERVERS).getCversion())
          .as("registrations: the two in the backup, and their ends")
          .isLessThanOrEqualTo(4);
    }
    a.eventually("cluster recover", "server +answers +2");
    a.eventually("cluster recover --yes", "(?s).");
    a.awaitData("new", 2);
  }

  @Test
  void runningServersRebuildAnEmptyZooKeeper() throws Exception {
    a.run("snapshot create db:first");
    a.run("user create ann --role viewer");
    write("db", 2);
    assertThat(unsavedTrees())
        .as("a new tree belongs in CatalogPaths, unless servers rebuild it")
        .isSubsetOf(
            "alerts",
            "cluster",
            "counters",
            "designations",
            "election",
            "group-portals",
            "intakes",
            "load",
            "master",
            "nodes",
            "servers");
    emptyZooKeeper();

    a.eventually("cluster status", "Health: failing(?s).*ZooKeeper is empty");
    assertThat(a.run(ExitCode.FAILURE, "volume show db")).contains("sandrift cluster recover");
    a.eventually("cluster recover", "server +answers +2");
    a.run("cluster recover --yes");

    a.awaitData("db", 2);
    a.awaitWhole("db");
    assertThat(a.run("user list")).contains("ann");
    a.run("volume create clone --from db:first --open");
    a.awaitData("clone", 1);
    assertThat(a.run("cluster recover --yes")).contains("nothing to recover");
  }

  @Test
  void aRecoveryWithoutAServerNeedsTheOperatorsWordAndGivesItsCopiesUp() throws Exception {
    // In the other order, a slow stop lets a record that b continued alone, and a's copy is stale.
    b.close();
    a.close();
    emptyZooKeeper();
    a.launch();
    a.eventually("cluster status", "ZooKeeper is empty");

    assertThat(a.run(ExitCode.CONFLICT, "cluster recover --yes")).contains("--is-off b");
    assertThat(a.run(ExitCode.USAGE, "cluster recover --is-off b --yes")).contains("undecided");
    a.run("cluster recover --is-off b --accept-loss --yes");

    a.awaitData("db", 1);
    write("db", 2);
    b.start();
    a.eventually("cluster alerts", "DiskRestored.*given up");
    a.awaitWhole("db");
    a.stopSpare();
    b.awaitData("db", 2);
  }

  private List<String> unsavedTrees() throws Exception {
    try (CuratorFramework client =
        Ensemble.at(zookeeper.getConnectString()).client(Duration.ofSeconds(10))) {
      client.start();
      return client.getChildren().forPath(Ensemble.ROOT).stream()
          .filter(
              name ->
                  !CatalogPaths.SAVED.contains(Ensemble.ROOT + "/" + name)
                      && !CatalogPaths.DROPPED.contains(Ensemble.ROOT + "/" + name))
          .toList();
    }
  }

  private void rollBackAndDelete(String snapshot) {
    a.run("snapshot rollback db:" + snapshot + " --force");
    a.run("snapshot delete db:" + snapshot + " --yes");
    a.run("snapshot delete db:before-rollback-1 --yes");
  }

  private void awaitBranches(int count) throws Exception {
    VolumeId id =
        VolumeId.parse(Json.MAPPER.readTree(a.run("volume show db -o json")).path("id").asText());
    try (CuratorFramework client =
        Ensemble.at(zookeeper.getConnectString()).client(Duration.ofSeconds(10))) {
      client.start();
      Lineages lineages = new Lineages(client, Clock.systemUTC());
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> lineages.read(id).branches().size() == count);
    }
  }

  /** Returns with both copies in sync. */
  private void backUpBAndWrite(int pattern) throws Exception {
    b.stopSpare();
    backUp(b.data);
    b.start();
    write("db", pattern);
    a.awaitWhole("db");
  }

  private void stopAfterBProceededAlone() throws Exception {
    a.stopSpare();
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> b.volume("db").write(2, 0, 4 * MIB));
    b.close();
  }

  private void write(String volume, int pattern) throws Exception {
    a.volume(volume).write(pattern, 0, 4 * MIB);
  }

  private void startZooKeeper(int port) throws Exception {
    zookeeper = TestZooKeeper.startOn(directory.resolve("zookeeper"), port);
  }

  private void backUpZooKeeper() throws Exception {
    zookeeper.close();
    backUp(directory.resolve("zookeeper"));
    startZooKeeper(zookeeper.getPort());
  }

  private void restoreZooKeeper() throws Exception {
    zookeeper.close();
    restore(directory.resolve("zookeeper"));
    startZooKeeper(zookeeper.getPort());
  }

  private void emptyZooKeeper() throws Exception {
    zookeeper.close();
    Files.move(directory.resolve("zookeeper"), directory.resolve("lost"));
    startZooKeeper(zookeeper.getPort());
  }

  private void backUp(Path data) throws Exception {
    Tool.run(
            Duration.ofMinutes(1),
            "cp",
            "-a",
            data.toString(),
            directory.resolve("backup").toString())
        .expectSuccess();
  }

  private void restore(Path data) throws IOException {
    Files.move(data, directory.resolve("lost"));
    Files.move(directory.resolve("backup"), data);
  }
}
