package io.sandrift.server.admin.snapshots;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.space.Fullness.Level;
import java.util.Map;

/**
 * Refuses a new snapshot if one of the volume's servers is nearly full, because after a snapshot
 * even overwrites take space. Servers that don't answer are ignored. Safe for all threads that may
 * block.
 */
public final class SnapshotSpaceCheck {

  private final HostedLineages volumes;
  private final UsageQuery usageQuery;

  public SnapshotSpaceCheck(HostedLineages volumes, UsageQuery usageQuery) {
    this.volumes = volumes;
    this.usageQuery = usageQuery;
  }

  /**
   * @throws LineageException if a server has too little free space
   */
  public void require(Volume volume) {
    volumes
        .mapOf(volume.lineage())
        .map(map -> usageQuery.spaceAt(map.servers()))
        .orElse(Map.of())
        .forEach((server, space) -> require(volume, server, space));
  }

  private static void require(Volume volume, ServerId server, ServerStatus.StoreSpace space) {
    if (space.fullness().isAbove(Level.SCARCE)) {
      throw new LineageException(
          LineageException.Reason.REFUSED,
          ("a snapshot of '%s' needs %d %% free space at each of its servers, and %s has %s of %s;"
                  + " delete snapshots or volumes, or add a server")
              .formatted(
                  volume.name(),
                  100 - Level.SCARCE.percent(),
                  server,
                  new ByteSize(space.fullness().freeBytes()),
                  new ByteSize(space.capacityBytes())));
    }
  }
}
