package io.sandrift.server.replication.reconcile;

import io.sandrift.server.block.ExclusivePartitionAccess;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LineageGates;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees orphaned data: the extents of partitions whose maps no longer place a replica on this
 * server. They remain when a replica is removed, also while the server was down. Used by one
 * thread; blocks on the disk and on ZooKeeper.
 */
final class OrphanSweeper {

  private static final Logger LOG = LoggerFactory.getLogger(OrphanSweeper.class);

  private final HostedLineages volumes;

  /** The volumes that were swept, and how many partitions replicas had given back by then. */
  private final Map<LineageGates, Integer> swept = new HashMap<>();

  OrphanSweeper(HostedLineages volumes) {
    this.volumes = volumes;
  }

  /** Costs little unless a replica was dropped. Returns false if something has to wait. */
  boolean sweep() {
    List<HostedLineage> all = volumes.allHosted();
    swept.keySet().retainAll(all.stream().map(HostedLineage::gates).collect(Collectors.toSet()));
    boolean isDone = true;
    for (HostedLineage volume : all) {
      int givenBack = volume.gates().replicaReleases();
      if (swept.getOrDefault(volume.gates(), -1) == givenBack || sweep(volume)) {
        swept.put(volume.gates(), givenBack);
      } else {
        isDone = false;
      }
    }
    return isDone;
  }

  private boolean sweep(HostedLineage volume) {

    int[] left =
        IntStream.range(0, volume.layout().partitions())
            .filter(partition -> !volume.gates().isPlacedHere(partition))
            .filter(partition -> units(volume, partition).findAny().isPresent())
            .toArray();
    if (left.length > 0
        && !volume.refreshBeforeFreeing().handle((newest, failure) -> failure == null).join()) {
      return false;
    }
    boolean isDone = true;
    for (int partition : left) {
      isDone &= units(volume, partition).allMatch(unit -> erase(volume, partition, unit));
    }
    return isDone;
  }

  private static LongStream units(HostedLineage volume, int partition) {
    return volume.extents().unitsOf(volume.layout(), partition);
  }

  /**
   * Takes exclusive access to the partition for one stripe unit at a time, since it may be placed
   * here again at any moment.
   */
  private static boolean erase(HostedLineage volume, int partition, long unit) {
    ExclusivePartitionAccess exclusive = volume.gates().acquireOrphaned(partition);
    if (exclusive == null) {
      return false;
    }
    try {
      IoStatus status = volume.extents().erase(unit);
      if (status != IoStatus.OK) {
        LOG.warn(
            "what is left of partition {} of volume '{}' can't be freed yet: {}",
            partition,
            volume.spec().name(),
            status);
      }
      return status == IoStatus.OK;
    } finally {
      exclusive.release();
    }
  }
}
