package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.volume.api.disks.DiskNeedsView;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the volumes that depend on one disk according to the catalog, whether its server runs or
 * not.
 */
final class DiskDependents {

  private DiskDependents() {}

  static DiskNeedsView.Dependents of(
      ServerId server,
      DiskList.Entry disk,
      Map<VolumeId, Locations> locations,
      List<KnownLineage> lineages) {
    Set<String> volumes = new TreeSet<>();
    Set<String> lastCopies = new TreeSet<>();
    for (KnownLineage known : lineages) {
      // A server without added disks records no locations.
      Locations its = locations.getOrDefault(known.id(), Locations.FIRST_DISK);
      PartitionMap map = known.map().unpack();
      for (int p = 0; p < map.size(); p++) {
        boolean mayBeHere = its.diskOf(p) == disk.number() || its.diskOf(p) == Locations.UNKNOWN;
        if (mayBeHere && map.entry(p).replicas().contains(server)) {
          volumes.add(known.spec().name().toString());
          if (map.entry(p).inSync().stream().allMatch(server::equals)) {
            lastCopies.add(known.spec().name().toString());
          }
        }
      }
    }
    return new DiskNeedsView.Dependents(
        disk.id(), disk.name(), List.copyOf(volumes), List.copyOf(lastCopies));
  }
}
