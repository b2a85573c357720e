package io.sandrift.server.monitoring.trend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProvisionedSpaceTest {
  private static final long GIB = 1L << 30;
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final VolumeId LINEAGE = VolumeId.randomOfSecondKind();

  private PackedMap map = map(List.of(A), List.of(B));
  private final ProvisionedSpace promises = new ProvisionedSpace(id -> Optional.of(map));

  @Test
  void replicasCountInTheTotalAtOnceAndPerServerOncePlaced() {
    promises.added(volume(8, 2));
    assertThat(totalAndShares()).containsExactly(16L, 4L, 4L);
    map = map(List.of(A, B), List.of(B));
    promises.placed(map);
    assertThat(totalAndShares()).containsExactly(16L, 4L, 8L);
  }

  @Test
  void aCloneCountsInFullAndOutlivesItsParent() {
    promises.added(volume(8, 1));
    promises.added(volume(10, 1));
    promises.changed(volume(10, 1), volume(20, 1));
    assertThat(totalAndShares()).containsExactly(28L, 14L, 14L);
    promises.removed(volume(8, 1));
    assertThat(totalAndShares()).containsExactly(20L, 10L, 10L);
  }

  private Stream<Long> totalAndShares() {
    return Stream.of(promises.totalBytes(), promises.bytesAt(A), promises.bytesAt(B))
        .map(bytes -> bytes / GIB);
  }

  private static PackedMap map(List<ServerId> first, List<ServerId> second) {
    return PackedMap.of(
        new PartitionMap(
            LINEAGE, 0, List.of(PartitionState.first(first), PartitionState.first(second))));
  }

  private static Volume volume(int gib, int replicas) {
    JsonNode asked =
        JsonNodeFactory.instance
            .objectNode()
            .put("sizeBytes", gib * GIB)
            .put("partitions", 2)
            .put("replicas", replicas);
    return new Volume(
        VolumeId.randomOfSecondKind(),
        VolumeProperties.read(new VolumeName("db"), asked),
        Instant.EPOCH,
        0,
        LINEAGE);
  }
}
