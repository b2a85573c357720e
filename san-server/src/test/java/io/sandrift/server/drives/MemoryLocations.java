package io.sandrift.server.drives;

import io.sandrift.server.replication.disks.LocationRecords;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** An in-memory fake of ZooKeeper's records of which drive holds each of a machine's partitions. */
final class MemoryLocations {
  private final Set<Integer> disks;
  private final Map<VolumeId, Locations> saved = new ConcurrentHashMap<>();

  MemoryLocations(int drives) {
    this.disks = drives == 1 ? Set.of(0) : Set.of(0, 1);
  }

  int diskOf(VolumeId lineage, int partition) {
    return saved.getOrDefault(lineage, Locations.FIRST_DISK).diskOf(partition);
  }

  /** The records for one process, which can't change them after its end. */
  LocationRecords forProcess(Object lock, BooleanSupplier hasEnded) {
    return new LocationRecords() {
      @Override
      public boolean hasAddedDisks() {
        return disks.size() > 1;
      }

      @Override
      public Set<Integer> disks() {
        return disks;
      }

      @Override
      public boolean takesCopies(int disk) {
        return true;
      }

      @Override
      public boolean isAbandoned(int disk) {
        return false;
      }

      @Override
      public Optional<Locations> find(VolumeId lineage) {
        return Optional.ofNullable(saved.get(lineage));
      }

      @Override
      public Set<VolumeId> lineages() {
        return saved.keySet();
      }

      @Override
      public void save(VolumeId lineage, Locations locations) {
        synchronized (lock) {
          if (hasEnded.getAsBoolean()) {
            throw new UnavailableException("the process has ended");
          }
          saved.put(lineage, locations);
        }
      }

      @Override
      public void delete(VolumeId lineage) {
        throw new UnsupportedOperationException("no volume is deleted");
      }
    };
  }
}
