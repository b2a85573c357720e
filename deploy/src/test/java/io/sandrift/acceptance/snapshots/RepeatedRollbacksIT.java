package io.sandrift.acceptance.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.CacheModes;
import io.sandrift.acceptance.Proofs;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Lineages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
@Tag("long")
class RepeatedRollbacksIT {

  private static final int SIZE = 4 << 20;
  private static final int ROUNDS =
      Integer.getInteger("sandrift.rollbacks", Proofs.sampleOrAll(8, 64));
  private static final int BLOCK = 4096;
  private static final Duration DEADLINE = Duration.ofMinutes(3);

  private final Random random = new Random(11);
  private final byte[] expected = new byte[SIZE];

  @TempDir Path data;
  private RunningCluster cluster;
  private Initiator host;

  /** The second server misses some rounds, and must have all data by itself in the end. */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void repeatedRollbacksKeepAllDataAndLeaveTheRecordsOfOne() throws Exception {
    try (RunningCluster started = RunningCluster.start(2, data);
        Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      cluster = started;
      host = initiator;
      cluster.createVolume("db", Map.of("sizeBytes", SIZE, "partitions", 2, "replicas", 2));
      rounds(3);
      cluster.server(2).kill();
      rounds(3);
      cluster.server(2).restart();
      cluster.awaitWhole("db");
      rounds(ROUNDS);

      Awaitility.await().atMost(DEADLINE).until(() -> lineage().branches().size() == 2);
      assertThat(lineage().points()).hasSize(1);
      cluster.awaitWhole("db");
      assertDataAt(1);
      cluster.server(1).stop();
      assertDataAt(2);
    }
  }

  private void rounds(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      CacheModes.set(cluster.liveAdmin(), "db", CacheModes.inTurn(i));
      try (BlockDevice db = mount(1)) {
        write(db, expected);
        run("snapshot create db:safe");
        write(db, new byte[SIZE]);
      }
      run("snapshot rollback db:safe --force");
      run("snapshot delete db:safe --yes");
      run("snapshot delete db:before-rollback-1 --yes");
    }
  }

  private void write(BlockDevice db, byte[] model) throws IOException {
    byte[] block = new byte[BLOCK];
    random.nextBytes(block);
    int offset = random.nextInt(SIZE / BLOCK) * BLOCK;
    db.write(offset, ByteBuffer.wrap(block));
    System.arraycopy(block, 0, model, offset, BLOCK);
  }

  private void assertDataAt(int server) throws IOException {
    try (BlockDevice db = mount(server)) {
      ByteBuffer all = ByteBuffer.allocate(SIZE);
      db.read(0, all);
      assertThat(Arrays.mismatch(all.array(), expected)).isEqualTo(-1);
    }
  }

  private BlockDevice mount(int server) {
    return Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(DEADLINE)
        .ignoreExceptions()
        .until(() -> host.open(DeviceUrl.parse(cluster.server(server).url("db"))), open -> true);
  }

  private Lineage lineage() throws Exception {
    String id =
        Json.MAPPER.readTree(cluster.get(cluster.server(1), "/v1/volumes/db")).path("id").asText();
    try (CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100))) {
      zookeeper.start();
      return new Lineages(zookeeper, InstantSource.system()).read(VolumeId.parse(id));
    }
  }

  private String run(String command) {
    return Sandrift.runHere(cluster.server(1).admin(), 0, command);
  }
}
