package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.text.Words;
import java.util.List;

/**
 * Refuses to delete a volume while hosts are logged in to it or to its snapshots, or while it has
 * snapshots that would be lost. The caller can override each check by allowing the hosts to be
 * disconnected, or the snapshots to be deleted.
 */
public final class DeletionGuard {

  private static final String DISCONNECT =
      "repeat with --disconnect (disconnect=true in a request)";

  /** Knows who has published snapshots mounted. */
  @FunctionalInterface
  public interface SnapshotMounts {
    /**
     * @param override tells the user how to proceed anyway
     * @throws Problem 409 unless all servers say that nobody has it mounted
     */
    void requireNone(Snapshot snapshot, String override);
  }

  private final UsageQuery usageQuery;
  private final LineageLookup lineageLookup;
  private final SnapshotMounts mounts;

  DeletionGuard(UsageQuery usageQuery, LineageLookup lineageLookup, SnapshotMounts mounts) {
    this.usageQuery = usageQuery;
    this.lineageLookup = lineageLookup;
    this.mounts = mounts;
  }

  /**
   * @throws Problem 409
   */
  void check(Volume volume, boolean mayDisconnect, boolean mayDeleteSnapshots) {
    if (mayDisconnect && mayDeleteSnapshots) {
      return;
    }
    if (!mayDisconnect) {
      requireUnmounted(volume);
    }
    List<Snapshot> snapshots = lineageLookup.of(volume).snapshotsOf(volume);
    if (!mayDeleteSnapshots && wouldBeMissed(snapshots)) {
      throw new Problem(
          409,
          "volume-has-snapshots",
          "volume '%s' has %s, which would go with it; repeat with --with-snapshots (withSnapshots=true in a request), or keep them with --keep-snapshots"
              .formatted(volume.name(), Words.counted(snapshots.size(), "snapshot")));
    }
    snapshots.stream()
        .filter(snapshot -> snapshot.point().isPublished())
        .forEach(snapshot -> mounts.requireNone(snapshot, DISCONNECT));
  }

  /**
   * Whether any snapshot is still needed. The snapshots of backups and mirrors don't count, but the
   * helper snapshot of a clone does.
   */
  static boolean wouldBeMissed(List<Snapshot> snapshots) {
    return !snapshots.stream().map(Snapshot::point).allMatch(SnapshotPoint::isOfBackupOrMirror);
  }

  private void requireUnmounted(Volume volume) {
    UsageQuery.Share total = UsageQuery.total(usageQuery.of(volume.id()).values());
    if (!total.missing().isEmpty()) {
      throw new Problem(
          409,
          "server-silent",
          "who has volume '%s' mounted isn't known everywhere: %s; or %s"
              .formatted(volume.name(), total.missing(), DISCONNECT));
    }
    if (total.sessions() > 0) {
      throw new Problem(
          409,
          "volume-in-use",
          "volume '%s' is mounted by %s; unmount it there first, or %s to cut them off"
              .formatted(volume.name(), Words.counted(total.sessions(), "session"), DISCONNECT));
    }
  }
}
