package io.sandrift.server.replication.disks;

import io.sandrift.volume.catalog.VolumeId;
import java.util.Optional;
import java.util.Set;

/**
 * The durable records of which disks this server has, and which of them holds each partition.
 * Thread-safe.
 */
public interface LocationRecords {

  /** Whether a disk was ever added. Until then, no locations are recorded. */
  boolean hasAddedDisks();

  /** The numbers of all disks, including the missing ones. */
  Set<Integer> disks();

  /** False for a disk that is being emptied. */
  boolean takesCopies(int disk);

  /** Whether a disk is still listed, but will never be used again. */
  boolean isAbandoned(int disk);

  /** The name by which administrators know a disk. */
  default String nameOf(int disk) {
    return String.valueOf(disk);
  }

  /** The class that an administrator has given a disk. */
  default Optional<String> classOf(int disk) {
    return Optional.empty();
  }

  Optional<Locations> find(VolumeId lineage);

  /** The lineages that have a record. */
  Set<VolumeId> lineages();

  /**
   * Blocks until the record would survive the loss of ZooKeeper.
   *
   * @throws CatalogException if it is unknown whether the record was saved
   */
  void save(VolumeId lineage, Locations locations);

  /** Blocks. */
  void delete(VolumeId lineage);
}
