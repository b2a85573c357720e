package io.sandrift.deploy.images.command;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.deploy.images.Checkpoint;
import io.sandrift.deploy.images.CopyEndpoint;
import io.sandrift.deploy.images.EndpointSource;
import io.sandrift.deploy.images.ImageFile;
import io.sandrift.deploy.images.IscsiEndpoint;
import io.sandrift.deploy.images.StreamSink;
import io.sandrift.deploy.images.export.SnapshotIdentity;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Copies a volume or a snapshot out as a raw image. */
final class ImageExport {

  private final CopyJob job;
  private final CopyLocation place;
  private final boolean overwrite;
  private final boolean isLiteral;
  private final ExportGuard guard;

  /**
   * @param isLiteral whether a disk with another sector size gets the bytes all the same
   */
  ImageExport(
      CopyJob job, CopyLocation place, boolean overwrite, boolean isLiteral, ExportGuard guard) {
    this.guard = guard;
    this.isLiteral = isLiteral;
    this.job = job;
    this.place = place;
    this.overwrite = overwrite;
  }

  /**
   * @param name null for the volume as it is
   */
  void run(@Nullable SnapshotName name) throws IOException {

    Snapshot snapshot = name == null ? null : job.volume().snapshots().get(name);
    BlockDevice device = snapshot == null ? job.openVolume() : job.openSnapshot(snapshot);
    String source =
        snapshot == null
            ? guard.identity(job.identityOf(device))
            : "snapshot " + SnapshotIdentity.of(snapshot);
    IscsiEndpoint ours = new IscsiEndpoint(device, true);
    if (place.isDisk()) {
      toDisk(ours, source);
    } else if (place.isStream()) {
      toStream(ours);
    } else {
      toFile(ours, source);
    }
  }

  private void toStream(IscsiEndpoint ours) throws IOException {
    try (OutputStream out = place.write()) {
      job.onFailureSay("the output so far is an incomplete copy");
      job.copy()
          .run(
              new EndpointSource(ours, ours.rangesFrom(0), job.damage()),
              new StreamSink(out),
              ours.sizeBytes());
    }
  }

  private void toDisk(IscsiEndpoint ours, String source) throws IOException {
    DeviceUrl url = job.url(place.text());
    BlockDevice theirs = job.openDisk(url);
    ImageCopy.requireSameSectors(job, ours.blockBytes(), theirs.blockBytes(), isLiteral);
    Checkpoint checkpoint =
        job.options().checkpoint(source, url + " " + theirs.info().serial(), ours.sizeBytes());
    if (!job.options().resumesFrom(checkpoint)) {
      requireConsent(url.toString());
      checkpoint.delete();
    }
    copy(ours, new IscsiEndpoint(theirs, false), checkpoint);
  }

  private void toFile(IscsiEndpoint ours, String source) throws IOException {
    Path file = place.file();
    if (Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file)) {
      // A block device has the length 0, whatever it holds.
      requireConsent(place.text());
    }
    long length = Files.exists(file) ? Files.size(file) : 0;
    try (ImageFile image = new ImageFile(file, ours.sizeBytes())) {
      Checkpoint checkpoint =
          job.options().checkpoint(source, file + inodeSuffix(file), ours.sizeBytes());
      // The file of an interrupted copy already has its full length.
      if (length != ours.sizeBytes() || !job.options().resumesFrom(checkpoint)) {
        if (length > 0) {
          requireConsent(place.text());
        }
        checkpoint.delete();
      }
      copy(ours, image, checkpoint);
    }
  }

  private void copy(IscsiEndpoint ours, CopyEndpoint to, Checkpoint checkpoint) throws IOException {
    ImageCopy.requireFit(ours.sizeBytes(), to.sizeBytes(), to.blockBytes());
    ImageCopy.run(
        job, ours, to, checkpoint, advice -> job.onFailureSay("the copy is incomplete; " + advice));
  }

  private void requireConsent(String destination) {
    if (!overwrite) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          destination + " has data, or may have; add --overwrite to replace them");
    }
  }

  /**
   * Returns the inode number, which distinguishes a file from a later one of the same name; empty
   * if the file system has none.
   */
  private static String inodeSuffix(Path file) throws IOException {
    try {
      return " " + Files.getAttribute(file, "unix:ino");
    } catch (UnsupportedOperationException | IllegalArgumentException e) {
      return "";
    }
  }
}
