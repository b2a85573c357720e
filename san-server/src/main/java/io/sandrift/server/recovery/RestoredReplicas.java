package io.sandrift.server.recovery;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.ledger.LineageMetadata;
import io.sandrift.server.replication.ledger.ReplicaMetadataStore;
import io.sandrift.server.replication.protocol.LocationChoice;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.FoldRules;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;

/**
 * Handles a data directory or disk that was restored from a backup: it removes the replicas there
 * from their in-sync sets, before any of them is opened. It may be interrupted at any point: the
 * directory counts as old until its counter is raised, so the next start repeats the work. Blocks
 * on the disk and on ZooKeeper.
 */
public final class RestoredReplicas {
  private static final Duration SAVE_TIMEOUT = Duration.ofMinutes(1);
  private static final int ATTEMPTS = 100;

  private final ServerId self;
  private final ReplicaMetadataStore ledger;
  private final ExtentStore store;
  private final Set<VolumeId> stored;
  private final PartitionMaps maps;
  private final CatalogCache catalogCache;
  private final List<VolumeName> incomplete = new ArrayList<>();

  public RestoredReplicas(
      ServerId self,
      ReplicaMetadataStore ledger,
      ExtentStore store,
      PartitionMaps maps,
      CatalogCache catalogCache) {
    this.self = self;
    this.ledger = ledger;
    this.store = store;
    this.stored = store.volumes();
    this.maps = maps;
    this.catalogCache = catalogCache;
  }

  /**
   * Returns what that means for the volumes, in words.
   *
   * @param isOnDisk whether a partition of a lineage has its location on the old disk
   * @throws CatalogException if ZooKeeper or the disk fails
   */
  public String withdraw(BiPredicate<VolumeId, Integer> isOnDisk) {
    return withdraw(isOnDisk, true);
  }

  /**
   * Has the lineages freed that ZooKeeper knows to be deleted since the old disk was copied. Call
   * it after {@link #withdraw}.
   */
  public void forgetDeleted(CuratorFramework zookeeper) {
    catalogCache.catchUp();
    Set<VolumeId> unlisted = new HashSet<>(stored);
    catalogCache.volumes().forEach(volume -> unlisted.remove(volume.lineage()));
    new DeletionMarks(zookeeper, InstantSource.system()).renew(unlisted, self);
  }

  /** The same for a disk that is gone for good. The ledger and the store aren't touched. */
  public void withdrawLost(BiPredicate<VolumeId, Integer> isOnDisk) {
    withdraw(isOnDisk, false);
  }

  private String withdraw(BiPredicate<VolumeId, Integer> isOnDisk, boolean isPresent) {
    catalogCache.start();
    if (!catalogCache.unreadable().isEmpty()) {
      throw new DamagedCatalogException(
          "the data directory is old, and can't be compared with the volumes "
              + Words.listed(catalogCache.unreadable().keySet())
              + ", whose records can't be read; run the version that wrote them");
    }
    Set<VolumeId> done = new HashSet<>();
    List<VolumeName> waiting = new ArrayList<>();
    for (Volume volume : catalogCache.volumes()) {
      boolean isHere =
          stored.contains(volume.lineage())
              || catalogCache
                  .map(volume.lineage())
                  .filter(map -> map.replicasAt(self) > 0)
                  .isPresent();
      if (isHere && done.add(volume.lineage()) && withdraw(volume, isOnDisk, isPresent)) {
        waiting.add(volume.name());
      }
    }
    catalogCache.catchUp();
    String effect =
        waiting.isEmpty()
            ? "its copies catch up from the other servers"
            : "it had the only copy in sync of parts of %s, which wait for 'sandrift volume recover NAME --from SERVER'"
                .formatted(Words.listed(waiting));
    return incomplete.isEmpty()
        ? effect
        : ("%s. Its copies of %s count as empty: they are from before rollbacks or clones that were"
                + " merged since, and may lack older data. Without another copy, restore a backup")
            .formatted(effect, Words.listed(incomplete));
  }

  /** Returns whether some partition has no other copy in sync. */
  private boolean withdraw(
      Volume volume, BiPredicate<VolumeId, Integer> isOnDisk, boolean isPresent) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      PartitionMap map = maps.find(volume.name(), volume.lineage()).orElse(null);
      if (map == null) {
        return false;
      }
      if (isPresent && attempt == 0 && stored.contains(map.volume())) {
        boolean isIncomplete = mayLackFoldedData(map.volume());
        replaceRecords(volume, map, isIncomplete ? ReplicaRecord.NONE : RestoreDetection.OLD_COPY);
        if (isIncomplete) {
          catalogCache.volumesOf(map.volume()).forEach(each -> incomplete.add(each.name()));
        }
      }
      List<PartitionState> entries =
          IntStream.range(0, map.size())
              .mapToObj(
                  p ->
                      isOnDisk.test(map.volume(), p)
                          ? RestoreDetection.RULES.withoutOldCopy(map.entry(p), self)
                          : map.entry(p))
              .toList();
      PartitionMap after = new PartitionMap(map.volume(), map.version(), entries);
      if (after.equals(map) || maps.replace(volume.name(), after).isPresent()) {
        return after.servers().contains(MissingDisk.of(self));
      }
    }
    throw new UnavailableException(
        "the partition map of volume '" + volume.name() + "' changes all the time; start again");
  }

  private boolean hasData(Volume volume, int partition) {
    LineageSpec spec = LineageSpec.of(volume);
    StripeLayout layout = new StripeLayout(spec.stripeUnitBytes(), spec.partitions());
    return store
        .find(spec.id())
        .filter(its -> its.unitsOf(layout, partition).findAny().isPresent())
        .isPresent();
  }

  private boolean mayLackFoldedData(VolumeId lineage) {
    LongPredicate folded = FoldRules.mayHaveBeenFolded(catalogCache.lineage(lineage));
    return store.find(lineage).filter(extents -> extents.mayHaveLayerOf(folded)).isPresent();
  }

  /** A single copy has no record. It gets one if its data are here, and so shows as stale. */
  private void replaceRecords(Volume volume, PartitionMap map, ReplicaRecord record) {
    LineageMetadata records = ledger.volume(map.volume(), map.size());
    List<CompletableFuture<?>> saves = new ArrayList<>();
    for (int partition = 0; partition < map.size(); partition++) {
      if (!records.record(partition).isNone()
          || (MissingDisk.without(map.entry(partition).replicas()).equals(Set.of(self))
              && records.move(partition) != LocationChoice.NO_COPY
              && hasData(volume, partition))) {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        records.partition(partition).save(record, () -> saved.complete(true));
        saves.add(saved);
      }
    }
    try {
      CompletableFuture.allOf(saves.toArray(CompletableFuture<?>[]::new))
          .orTimeout(SAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } catch (CompletionException e) {
      throw new UnavailableException(
          "the ledger can't be written; check the data directory's disk", e);
    }
    ledger.pack(map.volume());
  }
}
