package io.sandrift.acceptance.snapshots;

import static io.sandrift.acceptance.TestVolume.KIB;
import static io.sandrift.acceptance.TestVolume.MIB;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.TestVolume;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When a deleted snapshot's space returns, on a volume whose host never stops writing. */
@Tag("S11")
@Tag("long")
@Timeout(420)
class SnapshotSpaceIT {
  private static final int DATA_BYTES = 32 * MIB;
  private static final Duration SOON = Duration.ofSeconds(45);

  private RunningCluster cluster;
  private TestVolume volume;
  private long nextOffset = DATA_BYTES;

  /** The snapshot "old" alone holds as much as the volume does. */
  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = RunningCluster.start(1, directory);
    cluster.createVolume("db", Map.of("sizeBytes", 1024 * MIB, "partitions", 4, "replicas", 1));
    volume = new TestVolume(cluster.server(1).url("db"));
    volume.write(1, 0, DATA_BYTES);
    cluster.sandrift("snapshot", "create", "db:old");
    volume.write(2, 0, DATA_BYTES);
    poll(SOON).during(Duration.ofSeconds(5)).until(() -> !writeAndFindSpaceFreed());
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aPlainDeletionFreesItsSpaceAtOnce() throws Exception {
    cluster.sandrift("snapshot", "delete", "db:old", "--yes");

    poll(SOON).until(this::writeAndFindSpaceFreed);
    volume.assertHolds(2, 0, DATA_BYTES);
  }

  @Test
  void aReplacedSnapshotFreesItsSpaceWithinMinutes() throws Exception {
    cluster.sandrift("snapshot", "create", "db:new");
    cluster.sandrift("snapshot", "delete", "db:old", "--yes");

    poll(Duration.ofMinutes(4)).until(this::writeAndFindSpaceFreed);
    volume.assertHolds(2, 0, DATA_BYTES);
  }

  @Test
  void aReplacedSnapshotFreesItsSpaceAtOnceWhileAVolumeLacksACopy() throws Exception {
    RunningCluster.Server second = cluster.join("server-2");
    cluster.createVolume("other", Map.of("sizeBytes", MIB, "partitions", 1, "replicas", 2));
    TestVolume other = new TestVolume(cluster.server(1).url("other"));
    other.write(1, 0, MIB);
    second.stop();
    other.write(2, 0, MIB);
    poll(SOON).during(Duration.ofSeconds(3)).until(() -> !writeAndFindSpaceFreed());

    cluster.sandrift("snapshot", "create", "db:new");
    cluster.sandrift("snapshot", "delete", "db:old", "--yes");

    poll(SOON).until(this::writeAndFindSpaceFreed);
  }

  private static ConditionFactory poll(Duration timeout) {
    return await().atMost(timeout).pollInterval(Duration.ofMillis(250)).pollInSameThread();
  }

  private boolean writeAndFindSpaceFreed() throws Exception {
    volume.write(3, nextOffset, 4 * KIB);
    nextOffset += 4 * KIB;
    String answer = cluster.get(cluster.server(1), "/v1/volumes/db");
    return new ObjectMapper().readTree(answer).required("allocatedBytes").asLong()
        < 2L * DATA_BYTES;
  }
}
