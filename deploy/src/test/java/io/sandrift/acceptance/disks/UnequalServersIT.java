package io.sandrift.acceptance.disks;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.settings.ServerSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
