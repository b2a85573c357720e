package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.Volume;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A request for snapshots that are taken at the same instant (a cut).
 *
 * @param schedule the schedule that requests the snapshots; empty if a user does
 * @param usesReserve whether they may exceed the limits of users' snapshots, since a backup, a
 *     mirror or a clone would fail without them
 * @param guard throws to refuse a volume; runs again if its lineage changes before the commit
 */
public record CutRequest(
    List<SnapshotName> names, String schedule, boolean usesReserve, Consumer<Volume> guard) {
  public CutRequest {
    names = List.copyOf(names);
    if (names.isEmpty() || Set.copyOf(names).size() < names.size()) {
      throw new LineageException(
          LineageException.Reason.REFUSED, "name at least one snapshot, and each once");
    }
  }

  /** Only backups and mirrors use the reserve. */
  public static CutRequest of(List<SnapshotName> names, String schedule, Consumer<Volume> guard) {
    return new CutRequest(names, schedule, SnapshotPoint.isBackupOrMirror(schedule), guard);
  }

  public CutRequest usingReserve() {
    return new CutRequest(names, schedule, true, guard);
  }
}
