package io.sandrift.server.replication.reconcile;

import static io.sandrift.server.replication.reconcile.ModelPrimary.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.ExclusivePartitionAccess;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.MemoryLineage;
import io.sandrift.server.block.MemoryReplica;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Server a has two units of each of two partitions, and knows that the first partition has moved to
 * b.
 */
@Tag("S12")
class OrphanSweeperTest {

  private static final List<ServerId> A = List.of(id('a'));
  private static final List<ServerId> B = List.of(id('b'));

  private final Volume volume =
      new Volume(
          VolumeId.random(),
          VolumeSpec.striped(new VolumeName("v"), 1 << 20, 1 << 16, 2),
          Instant.EPOCH,
          0);
  private PartitionMap map =
      new PartitionMap(volume.id(), 0, Collections.nCopies(2, PartitionState.first(A)));
  private final MemoryLineage hosted = new MemoryLineage(id('a'), volume, map, this::newest);
  private final MemoryReplica store = hosted.extents();
  private final OrphanSweeper sweeper = new OrphanSweeper(hosted);
  private boolean isZooKeeperAway;

  @BeforeEach
  void moveAway() {
    IntStream.range(0, 4).forEach(unit -> hosted.write(unit, 1));
    map = map.moved(0, B, B);
    hosted.refresh().join();
  }

  @Test
  void onlyPartitionsPlacedElsewhereAreFreed() {
    sweeper.sweep();

    assertThat(LongStream.range(0, 4).filter(store::isAllocated)).containsExactly(1L, 3L);
  }

  @Test
  void partitionThatANewerMapPlacesHereStays() {
    map = map.moved(0, List.of(id('a'), id('b')), B);

    assertThat(unitsAfterSweep()).isEqualTo(4);
  }

  @Test
  void lentPartitionIsFreedOnceItsReplicaReturnsIt() {
    ExclusivePartitionAccess lent = hosted.gates().acquireForReplica(0);
    assertThat(unitsAfterSweep()).isEqualTo(4);

    lent.release();
    assertThat(unitsAfterSweep()).isEqualTo(2);
  }

  @Test
  void nothingIsFreedWithoutZooKeeper() {
    isZooKeeperAway = true;

    assertThat(unitsAfterSweep()).isEqualTo(4);
  }

  @Test
  void failedFreeingIsRetriedLater() {
    store.failWith(IoStatus.MEDIUM_ERROR);
    sweeper.sweep();
    store.failWith(IoStatus.OK);

    assertThat(unitsAfterSweep()).isEqualTo(2);
  }

  private int unitsAfterSweep() {
    sweeper.sweep();
    return store.allocatedUnits();
  }

  private Optional<PartitionMap> newest() {
    if (isZooKeeperAway) {
      throw new UnavailableException("no answer");
    }
    return Optional.of(map);
  }
}
