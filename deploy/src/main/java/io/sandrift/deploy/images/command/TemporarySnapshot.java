package io.sandrift.deploy.images.command;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeSnapshots;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * The snapshot from which a live volume is exported, so that the image shows one moment. It is
 * deleted at the end of the run, or after a kill by the volume's next export.
 */
final class TemporarySnapshot {

  private static final String PREFIX = "temporary-export-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{16}");

  /** By then an export has logged in to its snapshot, which keeps others from deleting it. */
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(20);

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
    SnapshotName name =
        new SnapshotName(
            job.volume().name(),
            "%s%016x".formatted(PREFIX, ThreadLocalRandom.current().nextLong()));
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
    Snapshot taken = snapshots.get(name);
    deleteOrphans(snapshots, taken);
    return Optional.of(taken);
  }

  private static void deleteOrphans(VolumeSnapshots snapshots, Snapshot own) {
    Instant limit = own.taken().minus(LOGIN_TIMEOUT);
    for (Snapshot other : snapshots.of(own.name().volume())) {
      if (NAME.matcher(other.name().name()).matches() && other.taken().isBefore(limit)) {
        try {
          snapshots.delete(other.name());
        } catch (CommandFailure e) {
          // Another export is reading it, or has just deleted it.
        }
      }
    }
  }

  private static SnapshotName delete(VolumeSnapshots snapshots, SnapshotName name) {
    snapshots.delete(name);
    return name;
  }
}
