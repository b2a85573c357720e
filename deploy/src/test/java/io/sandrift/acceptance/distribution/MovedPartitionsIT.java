package io.sandrift.acceptance.distribution;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.load.ensemble.TestZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Server a changes its disks while b is off. Then ZooKeeper is lost, b recovers the catalog alone,
 * and a returns.
 */
@Tag("S12")
@Tag("long")
@SideBySide
class MovedPartitionsIT {

  private static final String RECOVER = "volume recover db --from a --accept-loss --yes";

  @TempDir private Path directory;
  private TestingServer zookeeper;
  private RestartableNode a;
  private RestartableNode b;

  @BeforeEach
  void startWithASingleCopyOnOneDisk() throws Exception {
    zookeeper = TestZooKeeper.start();
    a = new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
    b = new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString());
    a.start();
    TestDisks.add(a, "a", "d1");
    a.run("volume create db --size 4MiB --partitions 2 --replicas 1");
    a.volume("db").write(7, 0, 4 * MIB);
    b.start();
    b.stop();
  }

  @AfterEach
  void stop() throws IOException {
    RestartableNode.closeAll(a, b);
    zookeeper.close();
  }

  @Test
  void aMovedCopyThatWasOverwrittenAndTrimmedIsRecoveredWithItsDisk() throws Exception {
    a.close();
    TestDisks.copy(a.disks().resolve("d1"), directory.resolve("backup"));
    a.start();
    moveToANewDisk();
    a.volume("db").write(8, 0, 2 * MIB);
    a.volume("db").discard(2 * MIB, 2 * MIB);
    recoverWithoutA();
    // The first disk has its larger copy again, as if that had never been freed.
    Files.move(a.disks().resolve("d1"), directory.resolve("emptied"));
    Files.move(directory.resolve("backup"), a.disks().resolve("d1"));

    a.start();

    a.eventually(RECOVER, "stale");
    a.volume("db").assertHolds(8, 0, 2 * MIB);
    a.volume("db").assertHolds(0, 2 * MIB, 2 * MIB);
    assertThat(a.run("disk list")).containsPattern("a +d2 .* ok");
  }

  @Test
  void theDisksComeBackFromTheirSpareCatalogIfTheDataDirectoryIsLostToo() throws Exception {
    moveToANewDisk();
    recoverWithoutA();
    Files.move(a.data, directory.resolve("lost"));

    a.start();

    a.eventually(RECOVER, "stale");
    a.awaitData("db", 7);
  }

  @Test
  void aCopyThatWentWithItsDiskIsNotCalledStale() throws Exception {
    moveToANewDisk();
    recoverWithoutA();
    TestDisks.unmount(a, "d2");

    a.start();

    a.eventually("disk remove a:d2 --accept-loss", "d1");
    a.eventually("volume map db --partitions", "(?s)a empty.*a empty");
    a.eventually(RECOVER, "all data are lost");
  }

  @Test
  void aDiskFromBeforeAPartitionWasWrittenIsNotCalledStale() throws Exception {
    a.volume("db").discard(0, 4 * MIB);
    a.close();
    TestDisks.copy(a.disks().resolve("d1"), directory.resolve("backup"));
    a.start();
    a.volume("db").write(8, 0, 4 * MIB);
    a.close();
    Files.move(a.disks().resolve("d1"), directory.resolve("lost"));
    Files.move(directory.resolve("backup"), a.disks().resolve("d1"));

    a.start();

    a.eventually(RECOVER, "all data are lost");
  }

  private void moveToANewDisk() throws Exception {
    a.run("disk add --directory " + Files.createDirectories(a.disks().resolve("d2")));
    a.run("disk drain a:d1");
    TestDisks.awaitEmpty(a.admin, "a", "d1");
  }

  private void recoverWithoutA() throws Exception {
    a.close();
    zookeeper = TestZooKeeper.replace(zookeeper);
    b.launch();
    b.eventually("cluster recover --is-off a --accept-loss --yes", "db");
    b.awaitStarted();
  }
}
