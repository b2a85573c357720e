package io.sandrift.server.hosting.trash;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PackedMap;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes volumes into the cluster's trash, from which they can be restored for a retention period,
 * and purges them permanently. Safe for all threads; blocks on ZooKeeper, and throws {@link
 * VolumeRefusedException} or {@link CatalogException}.
 */
public final class Trash {
  private static final Logger log = LoggerFactory.getLogger(Trash.class);

  private final VolumeTransitions transitions;
  private final Lineages lineages;
  private final CatalogCache catalogCache;
  private final Duration retention;
  private final Runnable requireCurrentCatalog;
  private final Consumer<VolumeId> onPurged;
  private final Supplier<List<String>> prefixes;

  /**
   * @param retention zero turns the trash off
   * @param requireCurrentCatalog throws while ZooKeeper may have been restored from a backup, which
   *     could list a volume as trashed that was restored since
   * @param onPurged removes what is kept under a volume's id
   * @param prefixes name prefixes, each of which identifies one platform's volumes; must not block
   */
  public Trash(
      VolumeTransitions transitions,
      Lineages lineages,
      CatalogCache catalogCache,
      Duration retention,
      Runnable requireCurrentCatalog,
      Consumer<VolumeId> onPurged,
      Supplier<List<String>> prefixes) {
    this.transitions = transitions;
    this.lineages = lineages;
    this.catalogCache = catalogCache;
    this.retention = retention;
    this.requireCurrentCatalog = requireCurrentCatalog;
    this.onPurged = onPurged;
    this.prefixes = prefixes;
  }

  /** The prefix of the volume's platform; empty if it has none. */
  String platformOf(Volume volume) {
    return prefixes.get().stream().filter(volume.name().value()::startsWith).findFirst().orElse("");
  }

  public Duration retention() {
    return retention;
  }

  /** The volumes that can be restored, the longest deleted first. */
  public List<Volume> list() {
    catalogCache.catchUp();
    return PurgeRules.oldestFirst(catalogCache.deleted());
  }

  /**
   * Deletes a volume.
   *
   * @param isFinal whether to bypass the trash
   * @param keepsSnapshots whether its snapshots outlive it
   * @return the volume, if it still has a record
   */
  public Optional<Volume> delete(Volume volume, boolean isFinal, boolean keepsSnapshots) {
    if (volume.isDeleted()) {
      requireCurrentCatalog.run();
    }
    boolean bypasses = isFinal || retention.isZero() || volume.isBeingCopied();
    if (volume.isDeleted() || (bypasses && !keepsSnapshots)) {
      return end(volume, keepsSnapshots);
    }
    Volume trashed =
        transitions.trash(
            volume, bypasses ? Duration.ZERO : retention, keepsSnapshots, nextOrder());
    return bypasses ? end(trashed, true) : Optional.of(trashed);
  }

  /** Deletes a volume that is not in the trash, if a condition holds at that moment. */
  public void deleteIf(Precondition condition, Volume volume, boolean keepsSnapshots) {
    Volume trashed =
        transitions.onlyIf(condition).trash(volume, retention, keepsSnapshots, nextOrder());
    if (retention.isZero()) {
      // If a user has deleted it meanwhile, that user's choice holds.
      end(trashed, trashed.deletion().keepsSnapshots());
    }
  }

  private long nextOrder() {
    return list().stream().mapToLong(each -> each.deletion().order()).max().orElse(0) + 1;
  }

  /**
   * Frees a deleted volume's data, apart from the snapshots that it keeps. Does nothing if it was
   * restored meanwhile.
   *
   * @param why for the log
   * @return false if it was restored
   * @throws LineageException if a clone holds a snapshot that would go with it
   */
  public boolean purge(Volume deleted, String why) {
    requireCurrentCatalog.run();
    try {
      end(deleted, deleted.deletion().keepsSnapshots());
      log.info("Deleted volume '{}' is purged: {}", deleted.name(), why);
      return true;
    } catch (VolumeRefusedException e) {
      log.debug("Volume '{}' isn't purged: {}", deleted.name(), e.getMessage());
      return false;
    }
  }

  /**
   * Selects the deleted volumes that can be purged, because no clone needs a snapshot that would be
   * lost. Doesn't block.
   */
  public List<Volume> unheld(List<Volume> deleted) {
    Holds.Holders clones = Holds.ofClones(catalogCache.volumes());
    return deleted.stream()
        .filter(volume -> volume.deletion().keepsSnapshots() || refusal(volume, clones).isEmpty())
        .toList();
  }

  /**
   * Only clones count here: a volume's other holders end with the volume.
   *
   * @throws LineageException if a clone holds one of the volume's snapshots
   */
  public void requireUnheld(Volume volume) {
    catalogCache.catchUp();
    Optional<LineageException> refusal = refusal(volume, Holds.ofClones(catalogCache.volumes()));
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  private Optional<LineageException> refusal(Volume volume, Holds.Holders clones) {
    return catalogCache.lineage(volume.lineage()).snapshotsOf(volume.id()).stream()
        .flatMap(
            point ->
                clones.of(volume, point, false).stream()
                    .map(hold -> hold.refusal(new SnapshotName(volume.name(), point.name()))))
        .findFirst();
  }

  /** Purges a lineage's oldest volume in the trash; false if it has none there. */
  public boolean purgeOldestIn(VolumeId lineage) {
    Optional<Volume> oldest =
        unheld(list()).stream().filter(volume -> volume.lineage().equals(lineage)).findFirst();
    oldest.ifPresent(
        volume ->
            purge(
                volume,
                "the volumes that share its data have reached a limit of snapshots or clones"));
    return oldest.isPresent();
  }

  /**
   * Purges the trash that is lost with a dead server: some part of it has no current copy anywhere
   * else. The rest is rebuilt like other volumes.
   *
   * @param hasLeft whether another server is gone for good
   */
  public void purgeLostWith(ServerId server, Predicate<ServerId> hasLeft) {
    for (Volume volume : whollyInTrashAt(server)) {
      if (catalogCache.map(volume.lineage()).stream()
          .flatMap(map -> map.distinctEntries().stream())
          .anyMatch(entry -> entry.inSync().stream().allMatch(hasLeft.or(server::equals)))) {
        purgeFor(server, volume);
      }
    }
    catalogCache.catchUp();
  }

  /**
   * Gives the trash at a server no more replicas than the other servers can hold. Otherwise its
   * copies there could never be dropped.
   *
   * @param running the registered servers; those that are away count where they have copies
   * @param isRemoved whether another server is being removed, too
   */
  public void fitWithout(ServerId server, Set<ServerId> running, Predicate<ServerId> isRemoved) {
    for (Volume volume : whollyInTrashAt(server)) {
      Set<ServerId> staying = new HashSet<>(running);
      catalogCache.map(volume.lineage()).map(PackedMap::servers).ifPresent(staying::addAll);
      staying.removeIf(isRemoved.or(server::equals).or(MissingDisk::isPlaceholder));
      try {
        transitions.limitReplicas(volume, Math.max(1, staying.size()));
      } catch (VolumeRefusedException e) {
        log.debug("Volume '{}' keeps its replicas: {}", volume.name(), e.getMessage());
      }
    }
    catalogCache.catchUp();
  }

  /** Lineages with a volume in use are left out: their copies stay anyway. */
  private List<Volume> whollyInTrashAt(ServerId server) {
    return list().stream()
        .filter(volume -> PurgeRules.isWhollyInTrash(catalogCache.volumesOf(volume.lineage())))
        .filter(
            volume ->
                catalogCache
                    .map(volume.lineage())
                    .filter(map -> map.replicasAt(server) > 0)
                    .isPresent())
        .toList();
  }

  private void purgeFor(ServerId removed, Volume volume) {
    purge(volume, "server " + removed + " is being removed");
  }

  private Optional<Volume> end(Volume volume, boolean keepsSnapshots) {
    if (keepsSnapshots && PurgeRules.hasSnapshots(lineages.read(volume.lineage()), volume)) {
      lineages.release(volume);
      return Optional.of(volume);
    }
    transitions.purge(volume, () -> requireUnheld(volume));
    onPurged.accept(volume.id());
    return Optional.empty();
  }
}
