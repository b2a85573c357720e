package io.sandrift.acceptance.snapshots;

import static io.sandrift.acceptance.TestVolume.KIB;
import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.load.AtLimit;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The search for changes skips unchanged stripe units in long jumps, and must not overshoot. */
@Tag("S11")
@Tag("long")
class ScatteredChangesIT {
  private static final long UNITS = 64L << 20;

  /** The changed units lie at both sides of where steps and jumps end. */
  @Test
  @AtLimit("volume size")
  void allChangesOfAThin64TiBAreListed(@TempDir Path directory) throws Exception {
    List<Long> before = offsetsOf(0L, 1024L, 1600L, 2624L, 4671L, 5000L, 90_000L, UNITS - 2);
    List<Long> changed = offsetsOf(1024L, 1279L, 1280L, 4671L, 1L << 25, UNITS - 1);
    try (RunningCluster cluster =
        RunningCluster.start(1, directory, "--store-overcommit", "1000000")) {
      cluster.createVolume(
          "db", Map.of("sizeBytes", UNITS * MIB, "partitions", 1024, "replicas", 1));
      TestVolume volume = new TestVolume(cluster.server(1).url("db"));
      for (long offset : before) {
        volume.write(1, offset, 4 * KIB);
      }
      cluster.sandrift("snapshot", "create", "db:one");
      for (long offset : changed) {
        volume.write(2, offset, 4 * KIB);
      }
      cluster.sandrift("snapshot", "create", "db:two");

      String answer = cluster.sandrift("snapshot", "changes", "db:one", "db:two", "-o", "json");

      assertThat(new ObjectMapper().readTree(answer).required("ranges").findValues("offset"))
          .map(JsonNode::asLong)
          .isEqualTo(changed);
    }
  }

  private static List<Long> offsetsOf(Long... units) {
    return Stream.of(units).map(unit -> unit * MIB).toList();
  }
}
