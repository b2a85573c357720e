package io.sandrift.acceptance.volumes;

import static io.sandrift.acceptance.TestVolume.KIB;
import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.settings.ServerSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A volume is as safe as its owner expects while servers join and restart. */
@Tag("S11")
@Tag("long")
class VolumeDefaultsIT {
  private static final int WRITES = 100;

  @TempDir private Path directory;
  private TestingServer zookeeper;
  private RestartableNode a;
  private RestartableNode b;
  private RestartableNode c;

  @BeforeEach
  void start() throws Exception {
    zookeeper = TestZooKeeper.start();
    a = new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
    b = new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString());
    c = new RestartableNode(directory.resolve("c"), "c", zookeeper.getConnectString());
    a.start();
  }

  @AfterEach
  void stop() throws IOException {
    RestartableNode.closeAll(a, b, c);
    zookeeper.close();
  }

  @Test
  void aFirstVolumeGetsTheCopyOfAServerThatIsRestarting() throws Exception {
    b.start();
    b.close();
    a.eventually("server list", "(?s)^(?!.*\\nb +alive)");

    assertThat(a.run("volume create db --size 2MiB --partitions 2")).containsPattern("Copies +1/2");

    b.start();
    a.eventually("volume show db", "Copies +2/2");
  }

  @Test
  void aSingleServersVolumeAndItsCloneGetASecondCopyWhenAServerJoins() throws Exception {
    a.run("volume create db --size 2MiB --partitions 2");
    a.run("volume create scratch --size 1MiB --partitions 1 --replicas 1");
    a.volume("db").write(1, 0, 2 * MIB);
    a.run("volume create clone --from db");

    b.start();

    a.eventually("volume list", "clone .* 2/2 +whole\ndb .* 2/2 +whole\nscratch .* 1/1");
  }

  @Test
  void aSmallServerGetsOnlyTheCopiesThatFitAndTheStatusNamesTheOthers() throws Exception {
    a.run("volume create large --size 32MiB --partitions 4");
    a.run("volume create small --size 32MiB --partitions 4");
    a.volume("large").write(1, 0, 24 * MIB);
    a.volume("small").write(1, 0, 2 * MIB);

    b.with(ServerSettings.STORE_CAPACITY, "16MiB").start();

    a.eventually("volume list", "large .* 1/1 +single-copy\nsmall .* 2/2 +whole");
    a.eventually("cluster alerts", "NoSpaceForCopy .* another copy of large would fill");
  }

  @Test
  void writesContinueWhenAVolumeOutgrowsTheServerOfItsAutomaticCopy() throws Exception {
    a.run("volume create db --size 32MiB --partitions 4");
    b.with(ServerSettings.STORE_CAPACITY, "8MiB").start();
    a.eventually("volume list", "db .* 2/2 +whole");

    b.volume("db").write(7, 0, 32 * MIB);

    a.awaitData("db", 7);
    a.eventually("volume list", "db .* 1/2 ");
  }

  @Test
  void aCloneCannotCancelTheSecondCopyOfItsOrigin() {
    a.run("volume create db --size 2MiB --partitions 2");
    a.run("volume create clone --from db");

    assertThat(a.run(4, "volume replicas clone 1")).contains("volume set db --replicas 1");

    a.run("volume replicas db 1");
    a.run("volume replicas clone 1");
  }

  @Test
  void threeCopiesNeedTwoInSyncAndStillOutlastADrainAndARestart() throws Exception {
    RestartableNode.startAll(b, c);
    a.run("volume create two --size 2MiB --partitions 2");
    a.run("volume create one --size 2MiB --partitions 2 --replicas 1");
    a.run("volume create three --size 2MiB --partitions 2 --replicas 3");
    a.volume("one").write(1, 0, 2 * MIB);

    a.run("volume replicas two 3");
    a.run("volume replicas one 3");

    for (String volume : new String[] {"one", "two", "three"}) {
      a.eventually("volume show " + volume, "(?s)Min in sync +2.*Copies +3/3");
    }
    assertThat(a.run("server drain c")).doesNotContain("min-in-sync");
    c.stopSpare();
    a.volume("one").write(2, 0, 2 * MIB);
    a.volume("three").write(2, 0, 2 * MIB);
  }

  @Test
  void aHostStaysWriteThroughUntilItFlushesAlsoAfterARestart() throws Exception {
    a.run("volume create db --size 2MiB --partitions 1");
    a.run("volume set db --cache-mode write-back");
    a.close();
    a.start();

    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice host = initiator.open(DeviceUrl.parse(a.url("db")))) {
      for (int round = 0; round < 3; round++) {
        assertThat(durableWrites(host)).isGreaterThanOrEqualTo(WRITES);
      }

      host.flush();

      await().atMost(Sandrift.DEADLINE).until(() -> durableWrites(host) == 0);
    }
  }

  /** Writes without a flush, and returns how many writes the server has made durable. */
  private long durableWrites(BlockDevice host) throws IOException {
    long before = durableWritesSoFar();
    for (int i = 0; i < WRITES; i++) {
      host.write(0, ByteBuffer.wrap(block()));
    }
    return durableWritesSoFar() - before;
  }

  private static byte[] block() {
    return "x".repeat(4 * KIB).getBytes(StandardCharsets.US_ASCII);
  }

  private long durableWritesSoFar() throws IOException {
    try (var metrics = URI.create("http://" + a.admin + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.matches("sandrift_disk_writes_total.*(durable|synced|flushed).*"))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }
}
