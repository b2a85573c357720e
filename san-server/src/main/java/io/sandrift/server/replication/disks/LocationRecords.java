package io.sandrift.server.replication.disks;

import io.sandrift.volume.catalog.VolumeId;
import java.util.Optional;
import java.util.Set;

/** The durable records of this server's disks and locations. Safe for all threads. */
public interface LocationRecords {
  /** The records of a server that has only its data directory. */
  LocationRecords ONE_DISK =
      new LocationRecords() {
        @Override
        public boolean hasAddedDisks() {
          return false;
        }

        @Override
        public Set<Integer> disks() {
          return Set.of(Disk.FIRST);
        }

        @Override
        public boolean takesCopies(int disk) {
          return true;
        }

        @Override
        public boolean isGivenUp(int disk) {
          return false;
        }

        @Override
        public Optional<Locations> find(VolumeId lineage) {
          return Optional.empty();
        }

        @Override
        public Set<VolumeId> lineages() {
          return Set.of();
        }

        @Override
        public void save(VolumeId lineage, Locations locations) {
          throw new IllegalStateException("a server with one disk has no locations to save");
        }

        @Override
        public void delete(VolumeId lineage) {}
      };

  /** Whether a disk was ever added. Until then, no locations are recorded. */
  boolean hasAddedDisks();

  /** The numbers of all disks, including the missing ones. */
  Set<Integer> disks();

  /** False for a disk that is being emptied. */
  boolean takesCopies(int disk);

  /** Whether a disk is still listed, but will never be used again. */
  boolean isGivenUp(int disk);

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
