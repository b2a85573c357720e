package io.sandrift.acceptance.disks;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.CuttableProxy;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.json.Json;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers with two disks each, and a volume with two copies. */
@Tag("S12")
@Tag("long")
@SideBySide
class ReplicatedDisksIT {
  private static final String RECOVER_SINGLE = "volume recover single --from a --accept-loss --yes";
  private static final String RECOVER_DB =
      "volume recover db --from a --is-off b --accept-loss --yes";

  @TempDir private Path directory;
  private TestingServer zookeeper;
  private CuttableProxy wayOfB;
  private RestartableNode a;
  private RestartableNode b;

  @BeforeEach
  void startWithData() throws Exception {
    zookeeper = TestZooKeeper.start();
    a = new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
    wayOfB = new CuttableProxy(zookeeper.getPort());
    b = new RestartableNode(directory.resolve("b"), "b", "127.0.0.1:" + wayOfB.port());
    RestartableNode.startAll(a, b);
    TestDisks.add(a, "a", "d1", "d2");
    TestDisks.add(b, "b", "d1", "d2");
    a.run("volume create db --size 8MiB --partitions 8 --replicas 2");
    write(1);
    a.awaitWhole("db");
  }

  @AfterEach
  void stop() throws IOException {
    RestartableNode.closeAll(a, b);
    wayOfB.close();
    zookeeper.close();
  }

  @Test
  void aDiskIsDrainedAndAnotherIsLostUnderLoad() throws Exception {
    try (VerifiedLoad load = TestDisks.load(a, "db", 8 << 20)) {
      load.awaitSteps(1);
      a.run("disk drain a:d1");
      a.awaitWhole("db");
      TestDisks.unmount(b, "d2");
      a.eventually("disk list", "b +d2 .*missing");
      load.awaitSteps(20);
      a.eventually("disk remove b:d2", "d1");
      a.awaitWhole("db");
      load.verify();
    }

    assertThat(b.disks().resolve("d2")).isEmptyDirectory();
    assertCopiesAreEqual();
  }

  @Test
  void aDiskThatVanishesUnderLoadReturnsWithoutARestart() throws Exception {
    a.run("volume create unused --size 8MiB --partitions 8 --replicas 2");
    try (VerifiedLoad load = TestDisks.load(a, "db", 8 << 20)) {
      load.awaitSteps(1);
      TestDisks.unmount(b, "d2");
      a.eventually("disk list", "b +d2 .*missing: is .* mounted");
      load.awaitSteps(20);
      a.volume("unused").write(3, 0, 8 * MIB);
      TestDisks.mount(b, "d2");
      a.eventually("disk list", "b +d2 .* ok");
      a.awaitWhole("db");
      load.verify();
    }

    assertCopiesAreEqual();
  }

  @Test
  void aDiskFromABackupIsCaughtUpAndNeverLeads() throws Exception {
    a.close();
    b.close();
    TestDisks.copy(b.disks().resolve("d2"), directory.resolve("backup"));
    startBoth();
    write(2);
    b.stopSpare();
    Files.move(b.disks().resolve("d2"), directory.resolve("lost"));
    Files.move(directory.resolve("backup"), b.disks().resolve("d2"));
    b.start();

    a.eventually("cluster alerts", "DiskRestored.*b:d2");
    a.awaitWhole("db");
    a.stopSpare();
    b.awaitData("db", 2);
  }

  @Test
  void theDisksOutliveTheSystemDisk() throws Exception {
    a.run("volume create single --size 4MiB --partitions 4 --replicas 1");
    a.volume("single").write(7, 0, 4 * MIB);
    b.stopSpare();
    Files.move(b.data, directory.resolve("lost"));
    b.start();

    a.awaitData("single", 7);
    a.awaitWhole("db");
    a.stopSpare();
    b.awaitData("db", 1);
  }

  @Test
  void theDisksOutliveASecondSystemDiskAfterTheFirstWasReplaced() throws Exception {
    String first = DiskLabel.read(b.disks().resolve("d1")).orElseThrow().dataId().toString();
    b.stopSpare();
    Files.move(b.data, directory.resolve("lost"));
    b.with(ServerSettings.STORE_REPLACES, first).start();
    a.awaitWhole("db");
    b.stopSpare();
    Files.move(b.data, directory.resolve("lost-again"));
    b.with(ServerSettings.STORE_REPLACES, "").start();

    a.awaitWhole("db");
    a.stopSpare();
    b.awaitData("db", 1);
  }

  @Test
  void aStaleCopyIsNotGivenUpWhileTheOtherServerLacksItsDisksToo() throws Exception {
    TestDisks.unmount(b, "d2");
    a.eventually("disk list", "b +d2 .*missing");
    write(2);
    for (String disk : List.of("d1", "d2")) {
      TestDisks.unmount(a, disk);
      a.eventually("disk list", "a +" + disk + " .*missing");
    }

    assertThat(a.run(ExitCode.CONFLICT, "disk remove b:d2")).contains("db", "--accept-loss");
  }

  @Test
  void aDeadDiskIsRemovedWithoutLossAlthoughItsVolumeIsInTheTrash() throws Exception {
    a.run("volume delete db --yes");
    TestDisks.unmount(b, "d2");
    a.eventually("disk list", "b +d2 .*missing");

    a.eventually("disk remove b:d2", "d1");
    a.run("volume restore db");
    a.awaitData("db", 1);
  }

  @Test
  void aRecoveryOfTheCatalogBringsTheHomesBack() throws Exception {
    a.run("disk drain b:d1");
    a.awaitWhole("db");
    write(2);
    zookeeper = TestZooKeeper.replace(zookeeper);
    a.eventually("cluster status", "Health: failing(?s).*ZooKeeper is empty");
    a.eventually("cluster recover", "server +answers +2");
    a.run("cluster recover --yes");

    a.awaitData("db", 2);
    a.eventually("disk list", "b +d1 .*drained");
    a.awaitWhole("db");
    a.stopSpare();
    b.awaitData("db", 2);
  }

  @Test
  void copiesThatLeftTheDataDirectoryUnknownToARecoveredCatalogAreFound() throws Exception {
    a.run("disk undrain a:data-dir");
    a.run("disk drain a:d1");
    moveUnknownToARecoveredCatalog("drain", "data-dir");
    a.start();

    recoverSingle();
  }

  @Test
  void aRecoveryWaitsForTheDiskThatHasTheMovedCopies() throws Exception {
    moveUnknownToARecoveredCatalog("drain", "d1");
    TestDisks.unmount(a, "d2");
    a.start();

    assertThat(a.run(ExitCode.CONFLICT, RECOVER_SINGLE)).contains("a disk of a ", "disk list");

    TestDisks.mount(a, "d2");
    recoverSingle();
  }

  @Test
  void copiesOfARemovedDiskThatARecoveredCatalogStillListsAreFound() throws Exception {
    moveUnknownToARecoveredCatalog("remove", "d1");
    a.start();
    a.eventually("disk remove a:d1 --accept-loss", "d2");

    recoverSingle();
  }

  @Test
  void movedReplicasThatNoCatalogKnowsAreFoundWhenTheLastInSyncIsLost() throws Exception {
    moveUnknownToAllCatalogs();
    a.start();

    a.eventually(RECOVER_DB, "Recovered");
    a.awaitData("db", 1);
  }

  @Test
  void movedReplicasThatNoCatalogKnowsAreFoundOnADiskThatComesLate() throws Exception {
    moveUnknownToAllCatalogs();
    TestDisks.unmount(a, "d2");
    a.start();
    a.eventually("volume map db --partitions", "a empty");
    TestDisks.mount(a, "d2");

    a.eventually(RECOVER_DB, "Recovered");
    a.awaitData("db", 1);
  }

  /**
   * Moves a's replicas to d2 while b is off. Then a loses its catalogs, and b recovers, leads all
   * partitions, and stops.
   */
  private void moveUnknownToAllCatalogs() throws Exception {
    // During a slow stop, b would record that a continued alone, and then be primary of nothing
    // after its recovery.
    b.stopSpare(
        () -> {
          wayOfB.cut();
          b.close();
          wayOfB.repair();
          a.awaitGone(b);
        });
    a.run("disk drain a:d1");
    TestDisks.awaitEmpty(a.admin, "a", "d1");
    a.close();
    Files.move(a.data, directory.resolve("lost"));
    for (String disk : List.of("d1", "d2")) {
      Files.deleteIfExists(a.disks().resolve(disk).resolve("sandrift/saved-catalog.v1"));
    }
    zookeeper = TestZooKeeper.replace(zookeeper);
    b.launch();
    b.eventually("cluster recover --is-off a --accept-loss --yes", "db");
    b.awaitStarted();
    b.awaitGone(a);
    b.eventually("volume show db", "Copies +1/2\\s+State +degraded");

    b.stop();
  }

  /** Moves single copies to a's disk d2 while b is off. Then a is lost, and b recovers alone. */
  private void moveUnknownToARecoveredCatalog(String command, String from) throws Exception {
    a.run("volume delete db --yes --now");
    a.run("disk drain a:d2");
    a.run("volume create single --size 4MiB --partitions 4 --replicas 1");
    a.volume("single").write(7, 0, 4 * MIB);
    a.run("disk undrain a:d2");
    b.stop();
    a.run("disk " + command + " a:" + from);
    if (command.equals("drain")) {
      TestDisks.awaitEmpty(a.admin, "a", from);
    }
    a.close();
    zookeeper = TestZooKeeper.replace(zookeeper);
    b.launch();
    b.eventually("cluster recover --is-off a --accept-loss --yes", "single");
    b.awaitStarted();
  }

  private void recoverSingle() {
    a.eventually(RECOVER_SINGLE, "stale");
    a.awaitData("single", 7);
  }

  @Test
  void aReplacedDataDirectoryLeavesNoHolesInAVolume() throws Exception {
    b.run("disk undrain b:data-dir");
    b.run("disk drain b:d1");
    b.run("disk drain b:d2");
    a.run("volume create single --size 4MiB --partitions 4 --replicas 1");
    a.volume("single").write(7, 0, 4 * MIB);
    String first = DiskLabel.read(b.disks().resolve("d1")).orElseThrow().dataId().toString();
    b.stopSpare();
    Files.move(b.data, directory.resolve("lost"));

    b.with(ServerSettings.STORE_REPLACES, first).start();

    a.eventually("volume map single --partitions", "b's lost disk");
  }

  @Test
  void aMissingDiskIsAwaitedWithoutAnAlertDuringAMaintenance() throws Exception {
    b.stopSpare();
    b.with(ServerSettings.REPLICATION_REBUILD_AFTER, "1s").start();
    a.awaitWhole("db");
    a.run("server maintenance b --for 1h --no-move-data");
    try (VerifiedLoad load = TestDisks.load(a, "db", 8 << 20)) {
      TestDisks.unmount(b, "d2");
      a.eventually("volume show db", "degraded");

      await()
          .during(Duration.ofSeconds(6))
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () -> {
                assertThat(a.run("volume show db")).contains("degraded");
                assertThat(a.run("cluster alerts")).doesNotContain("DiskMissing");
              });

      a.run("server maintenance b --end");
      a.eventually("cluster alerts", "DiskMissing");
      a.awaitWhole("db");
      load.verify();
    }
  }

  private void assertCopiesAreEqual() throws IOException {
    a.run("store scrub");
    assertThat(
            Json.MAPPER
                .readTree(a.run("store scrub --status -o json"))
                .findValuesAsText("differingBytes"))
        .containsExactly("0", "0");
  }

  private void startBoth() throws Exception {
    RestartableNode.startAll(a, b);
    a.awaitData("db", 1);
    a.awaitWhole("db");
  }

  private void write(int pattern) throws Exception {
    a.volume("db").write(pattern, 0, 4 * MIB);
  }
}
