package io.sandrift.server.replication.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Optional;
import java.util.Set;

/** The records of a server that has only its data directory. */
public final class OneDisk implements LocationRecords {
  private OneDisk() {}

  public static Disks of(ServerId self, Disk first) {
    return new Disks(self, first, new OneDisk(), (spec, map, all) -> all, any -> 0);
  }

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
  public boolean isAbandoned(int disk) {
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
}
