package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.ClosableLineage;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.recovery.RestoredReplicas;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks an added disk before it is used: whether it was restored from a backup, has a damaged
 * write log, or has lost unflushed writes. It records any such loss in the partition maps. It also
 * marks the replicas of an abandoned disk as out of sync. Blocks.
 */
public final class DiskAdmissionCheck {
  private static final Logger LOG = LoggerFactory.getLogger(DiskAdmissionCheck.class);
  private static final long TIMEOUT_SECONDS = 30;

  private final ServerId self;
  private final CuratorFramework zookeeper;
  private final CatalogCache catalogCache;
  private final Disks disks;
  private final DiskCounters counters;
  private final Hosting hosting;
  private final OnlineVolumes volumes;
  private final Map<Instant, String> restored = new ConcurrentSkipListMap<>();

  public DiskAdmissionCheck(
      ServerId self,
      CuratorFramework zookeeper,
      CatalogCache catalogCache,
      Disks disks,
      DiskCounters counters,
      Hosting hosting,
      OnlineVolumes volumes) {
    this.self = self;
    this.zookeeper = zookeeper;
    this.catalogCache = catalogCache;
    this.disks = disks;
    this.counters = counters;
    this.hosting = hosting;
    this.volumes = volumes;
  }

  /**
   * Prepares a disk for use. This may be interrupted at any point: until the end, the disk still
   * counts as old, or as having lost writes.
   */
  void prepare(DiskList.Entry entry, AddedDisk added) throws IOException {
    counters.requireCatalogIsCurrent(entry.number(), added.mount());
    DiskLosses losses = new DiskLosses(self, zookeeper, catalogCache, this::refreshMaps);
    BiPredicate<VolumeId, Integer> isOnIt = isOn(entry.number());
    boolean isOld = counters.isOld(entry.number(), added.mount());
    if (isOld || added.disk().store().log().isDamaged()) {
      String effect = losses.withdrawCopies(added.disk(), isOnIt);
      String words =
          "disk %s:%s %s: %s"
              .formatted(
                  self,
                  entry.name(),
                  isOld
                      ? "is older than it was when it was last used"
                      : "has a damaged write log, and may lack its last writes",
                  effect);
      LOG.warn("{}", words);
      restored.put(Instant.now(), words);
    }
    losses.countLostWrites(added.disk(), isOnIt);
    counters.include(added.disk(), added.mount());
  }

  /** Removes the replicas on an abandoned disk from their in-sync sets. */
  void withdraw(int disk) {
    new RestoredReplicas(
            self,
            disks.first().ledger(),
            disks.first().store(),
            new PartitionMaps(zookeeper),
            catalogCache)
        .withdrawLost(isOn(disk));
  }

  /** See {@link DiskMover.ReplicaRemoval}. */
  void resign(VolumeId lineage, Map<Integer, PartitionState> partitions) {
    List<Volume> members = catalogCache.volumesOf(lineage);
    if (!members.isEmpty()) {
      new PartitionMaps(zookeeper).resign(LineageSpec.of(members), self, partitions);
    }
  }

  /**
   * Messages about the disks that were found to be restored or to have a damaged write log since
   * that time.
   */
  List<String> restoredSince(Instant time) {
    return restored.entrySet().stream()
        .filter(each -> each.getKey().isAfter(time))
        .map(Map.Entry::getValue)
        .toList();
  }

  private BiPredicate<VolumeId, Integer> isOn(int disk) {
    return (lineage, partition) -> disks.locationsOf(lineage).diskOf(partition) == disk;
  }

  private void refreshMaps() {
    hosting.afterOpenings().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    for (ClosableLineage volume : volumes.allClosable()) {
      volume
          .replicas()
          .noteLosses(volume.refresh().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join());
    }
  }
}
