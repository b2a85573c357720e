package io.sandrift.deploy.images.command;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.deploy.devices.DeviceUsers;
import io.sandrift.deploy.images.Checkpoint;
import io.sandrift.deploy.images.CopyEndpoint;
import io.sandrift.deploy.images.ImageFile;
import io.sandrift.deploy.images.IscsiEndpoint;
import io.sandrift.deploy.images.PartialFile;
import io.sandrift.deploy.images.StreamSink;
import io.sandrift.deploy.images.command.ImageCopy.Comparison;
import io.sandrift.deploy.images.export.SnapshotIdentity;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.text.Hashes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies a volume or a snapshot out as a raw image. The image shows one moment: a live volume is
 * read from a {@link TemporarySnapshot}, or else twice.
 */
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
    if (place.isDisk()) {
      requireConsent(job.url(place.text()).toString());
      toDisk(open(name));
    } else if (place.isStream()) {
      toStream(open(name));
    } else if (place.isBlockDevice()) {
      requireConsent(place.text());
      requireUnused(place.file().toRealPath());
      toBlockDevice(open(name));
    } else {
      toFile(new PartialFile(place.file(), overwrite), open(name));
    }
  }

  /**
   * What is read.
   *
   * @param identity names it in a checkpoint; null if a later run would read other data
   * @param isLive whether hosts can write to it
   */
  private record Origin(IscsiEndpoint disk, @Nullable String identity, boolean isLive) {

    Comparison comparison(Comparison ifFixed) {
      return isLive ? Comparison.ALWAYS : ifFixed;
    }
  }

  private Origin open(@Nullable SnapshotName name) throws IOException {
    if (name != null) {
      Snapshot snapshot = job.volume().snapshots().get(name);
      return new Origin(
          ours(job.openSnapshot(snapshot)), "snapshot " + SnapshotIdentity.of(snapshot), false);
    }
    if (guard.isOfStandby()) {
      BlockDevice device = job.openVolume();
      return new Origin(ours(device), guard.identity(job.identityOf(device)), false);
    }
    Optional<Snapshot> now = TemporarySnapshot.take(job);
    return now.isPresent()
        ? new Origin(ours(job.openSnapshot(now.get())), null, false)
        : new Origin(ours(job.openVolume()), null, true);
  }

  private static IscsiEndpoint ours(BlockDevice device) {
    return new IscsiEndpoint(device, true);
  }

  private void toStream(Origin from) throws IOException {
    IscsiEndpoint disk = from.disk();
    try (DigestOutputStream out = new DigestOutputStream(place.write(), Hashes.sha256())) {
      out.on(from.isLive());
      job.onFailureSay("the output so far is an incomplete copy");
      job.copy().run(ImageCopy.source(job, disk), new StreamSink(out), disk.sizeBytes());
      job.onFailureSay("don't use the copy");
      if (from.isLive() && !MessageDigest.isEqual(out.getMessageDigest().digest(), digest(disk))) {
        throw new IOException(
            "the volume was written during the export; stop its writers, or export a snapshot");
      }
    }
    guard.requireUnchangedIfKnown();
  }

  /** A stream can't be read back, so a second pass is compared with the first by its digest. */
  private byte[] digest(IscsiEndpoint disk) throws IOException {
    MessageDigest digest = Hashes.sha256();
    try (OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
      job.copy().verify(ImageCopy.source(job, disk), new StreamSink(out), disk.sizeBytes());
    }
    return digest.digest();
  }

  private void toDisk(Origin from) throws IOException {
    DeviceUrl url = job.url(place.text());
    BlockDevice theirs = job.openDisk(url);
    ImageCopy.requireSameSectors(job, from.disk().blockBytes(), theirs.blockBytes(), isLiteral);
    String identity = from.identity();
    String destination = url + " " + theirs.info().serial();
    Checkpoint checkpoint =
        identity == null
            ? null
            : restartedIfAsked(
                job.options().checkpoint(identity, destination, from.disk().sizeBytes()));
    copy(from, new IscsiEndpoint(theirs, false), checkpoint, Comparison.IF_RESUMED);
  }

  private void toBlockDevice(Origin from) throws IOException {
    try (ImageFile device = new ImageFile(place.file(), from.disk().sizeBytes())) {
      copy(from, device, null, Comparison.ON_REQUEST);
    }
  }

  private void toFile(PartialFile file, Origin from) throws IOException {
    String identity = from.identity();
    Checkpoint checkpoint =
        identity == null ? null : resumeOrCreate(file, identity, from.disk().sizeBytes());
    if (checkpoint == null) {
      file.createTemporarily(job.cleanup());
    } else {
      file.deleteAtEnd(job.cleanup(), () -> checkpoint.done() == 0);
    }
    try (ImageFile image = new ImageFile(file.path(), from.disk().sizeBytes())) {
      copy(from, image, checkpoint, Comparison.ON_REQUEST);
    }
    file.complete(() -> job.onFailureSay("the export is written"));
  }

  private Checkpoint resumeOrCreate(PartialFile file, String source, long sizeBytes)
      throws IOException {
    for (Path other : file.others()) {
      Checkpoint earlier = job.options().checkpoint(source, file.identityOf(other), sizeBytes);
      // The file of an interrupted copy already has its full length.
      if (earlier.done() > 0 && Files.size(other) == sizeBytes) {
        file.takeOver(other);
        return restartedIfAsked(earlier);
      }
    }
    file.create();
    Checkpoint checkpoint =
        job.options().checkpoint(source, file.identityOf(file.path()), sizeBytes);
    // A deleted file may have had the same inode.
    checkpoint.delete();
    return checkpoint;
  }

  private Checkpoint restartedIfAsked(Checkpoint checkpoint) throws IOException {
    if (!job.options().resumesFrom(checkpoint)) {
      checkpoint.delete();
    }
    return checkpoint;
  }

  private void copy(
      Origin from, CopyEndpoint to, @Nullable Checkpoint checkpoint, Comparison ifFixed)
      throws IOException {
    ImageCopy.requireFit(from.disk().sizeBytes(), to.sizeBytes(), to.blockBytes());
    ImageCopy.run(
        job,
        from.disk(),
        to,
        checkpoint,
        from.comparison(ifFixed),
        advice -> job.onFailureSay("the copy is incomplete; " + advice));
    job.onFailureSay("don't use the copy");
    guard.requireUnchangedIfKnown();
  }

  private void requireConsent(String destination) {
    if (!overwrite) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          destination + " has data, or may have; add --overwrite to replace them");
    }
  }

  private static void requireUnused(Path device) {
    Optional<String> user = DeviceUsers.find(new LinuxSystem(), device.toString());
    if (user.isPresent()) {
      throw new CommandFailure(
          ExitCode.CONFLICT, device + " is used by " + user.get() + "; end that, and repeat");
    }
  }
}
