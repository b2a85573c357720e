package io.sandrift.server.hosting.trash;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Accounts for the space that deleted volumes take at this server and that recent purges are about
 * to free. It also collects the requests for space of replicas that can't be rebuilt at some
 * server. Safe for all threads; doesn't block.
 */
public final class TrashSpace {
  /** How long the servers may take to free what was purged. */
  static final Duration FREEING_TIME = Duration.ofSeconds(10);

  /** How long a purge may take to show in a store's usage. */
  static final Duration SETTLING_TIME = Duration.ofSeconds(2);

  private final CatalogCache catalogCache;
  private final ToLongFunction<VolumeId> storedBytes;
  private final LongSupplier nanoTime;

  private final Set<ServerId> askedForCopies = ConcurrentHashMap.newKeySet();
  private final Map<VolumeId, Long> purgedAtNanos = new ConcurrentHashMap<>();

  private volatile long settledByNanos;

  /**
   * @param storedBytes of a lineage, in this server's store
   */
  public TrashSpace(
      CatalogCache catalogCache, ToLongFunction<VolumeId> storedBytes, LongSupplier nanoTime) {
    this.catalogCache = catalogCache;
    this.storedBytes = storedBytes;
    this.nanoTime = nanoTime;
    this.settledByNanos = nanoTime.getAsLong();
  }

  /** Counts the lineages that are wholly in the trash. What a clone alone takes isn't known. */
  public long bytes() {
    return deletedLineages().filter(this::countsAsFree).mapToLong(storedBytes).sum();
  }

  /**
   * The same for one disk. A deleted volume that shares its data counts as one byte, since a purge
   * would take it too.
   */
  public long bytesOn(ToLongFunction<VolumeId> storedOnDisk) {
    return deletedLineages()
        .mapToLong(lineage -> Math.min(storedOnDisk.applyAsLong(lineage), mostCounted(lineage)))
        .sum();
  }

  private long mostCounted(VolumeId lineage) {
    if (countsAsFree(lineage)) {
      return Long.MAX_VALUE;
    }
    return catalogCache.volumesOf(lineage).stream().filter(Volume::isInTrash).count();
  }

  private Stream<VolumeId> deletedLineages() {
    return catalogCache.deleted().stream().map(Volume::lineage).distinct();
  }

  private boolean countsAsFree(VolumeId lineage) {
    return PurgeRules.isWhollyInTrash(catalogCache.volumesOf(lineage));
  }

  /** What purging just this volume is sure to free on a disk. */
  long bytesOf(Volume volume, DiskFill disk) {
    boolean isAlone = volume.isUnusable() && catalogCache.volumesOf(volume.lineage()).size() == 1;
    return isAlone ? disk.storedBytes().applyAsLong(volume.lineage()) : 0;
  }

  private boolean isAtAny(Volume volume, Collection<ServerId> servers) {
    return catalogCache
        .map(volume.lineage())
        .filter(map -> servers.stream().anyMatch(server -> map.replicasAt(server) > 0))
        .isPresent();
  }

  /**
   * Asks for space to rebuild missing replicas. The servers have counted most of the trash as free
   * already, so only the rest can help.
   */
  public void askForCopies(Collection<ServerId> servers) {
    if (catalogCache.deleted().stream().anyMatch(volume -> isInTheWayOfCopies(volume, servers))) {
      askedForCopies.addAll(servers);
    }
  }

  private boolean isInTheWayOfCopies(Volume volume, Collection<ServerId> servers) {
    return volume.isInTrash() && isAtAny(volume, servers) && !countsAsFree(volume.lineage());
  }

  /** Notes that some server has purged a volume. */
  void notePurged(Volume volume) {
    purgedAtNanos.values().removeIf(this::isOverdue);
    purgedAtNanos.put(volume.lineage(), nanoTime.getAsLong());
  }

  /** Notes that this server has purged a volume to free space. */
  void notePurgedForSpace(Volume volume) {
    notePurged(volume);
    settledByNanos = nanoTime.getAsLong() + SETTLING_TIME.toNanos();
  }

  /** Whether it is too early to tell what the last purge for space has freed. */
  boolean isSettling() {
    return settledByNanos - nanoTime.getAsLong() > 0;
  }

  /** Whether a volume was purged so recently that a disk may still get space back. */
  boolean isFreeing() {
    return purgedAtNanos.values().stream().anyMatch(at -> !isOverdue(at));
  }

  /** What a disk still stores of the lineages that were just purged. */
  long bytesBeingFreed(DiskFill disk) {
    purgedAtNanos.values().removeIf(this::isOverdue);
    return purgedAtNanos.keySet().stream()
        .filter(lineage -> catalogCache.volumesOf(lineage).isEmpty())
        .mapToLong(disk.storedBytes())
        .sum();
  }

  private boolean isOverdue(long purgedNanos) {
    return nanoTime.getAsLong() - purgedNanos > FREEING_TIME.toNanos();
  }

  /**
   * Returns a filter for the deleted volumes whose space replicas have asked for since the last
   * call.
   */
  Predicate<Volume> takeRequests() {
    Set<ServerId> servers = Set.copyOf(askedForCopies);
    askedForCopies.removeAll(servers);
    return volume -> isInTheWayOfCopies(volume, servers);
  }
}
