package io.sandrift.server.admin.query;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;

/**
 * A snapshot as the admin API has looked it up: its point in time, together with its volume and
 * that volume's lineage (the volume with all its snapshots and clones).
 */
public record Snapshot(NamedLineage family, Volume volume, SnapshotPoint point) {

  public SnapshotName name() {
    return new SnapshotName(volume.name(), point.name());
  }

  /**
   * The sort key in lists: by volume, then by age. A comma sorts before every character of a name.
   */
  public String key() {
    return "%s,%016x".formatted(volume.name(), point.number());
  }

  /** The iSCSI name of its target, while it is published. */
  public String targetName() {
    return volume.targetName(point.name());
  }
}
