package io.sandrift.deploy.images.command;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeSnapshots;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.IOException;
import java.util.Optional;

/**
 * The snapshot from which a live volume is exported, so that the image shows one moment. It is
 * deleted at the end of the run, or after a kill by the servers.
 */
final class TemporarySnapshot {

  private TemporarySnapshot() {}

  /**
   * Empty if the user couldn't delete a snapshot, or the cluster refuses one, as when it is full.
   */
  static Optional<Snapshot> take(CopyJob job) throws IOException {
    if (!job.volume().isAdmin()) {
      job.tell("Only an admin's export takes a snapshot, so this one fails if a host writes.");
      return Optional.empty();
    }
    VolumeSnapshots snapshots = job.volume().snapshots();
    SnapshotName name = SnapshotName.forExport(job.volume().name());
    try {
      job.cleanup()
          .setUp(
              () -> snapshots.take(name),
              () -> PropagationRetry.retryOn(ExitCode.CONFLICT, () -> delete(snapshots, name)),
              "a temporary snapshot remains; run 'sandrift snapshot delete " + name + "'");
    } catch (CommandFailure e) {
      job.tell("No snapshot can be taken, so the export fails if a host writes: " + e.getMessage());
      return Optional.empty();
    }
    return Optional.of(snapshots.get(name));
  }

  private static SnapshotName delete(VolumeSnapshots snapshots, SnapshotName name) {
    snapshots.delete(name);
    return name;
  }
}
