package io.sandrift.deploy.images.command;

import io.sandrift.deploy.images.EndpointSource;
import io.sandrift.deploy.images.IscsiEndpoint;
import io.sandrift.deploy.images.PartialFile;
import io.sandrift.deploy.images.Ranges;
import io.sandrift.deploy.images.export.ExportHeader;
import io.sandrift.deploy.images.export.ExportReader;
import io.sandrift.deploy.images.export.ExportWriter;
import io.sandrift.deploy.images.export.SnapshotIdentity;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Writes a full or incremental export of a snapshot. An export file gets its final name only when
 * it is complete and durable.
 */
final class SnapshotExport {

  private final CopyJob job;
  private final CopyLocation place;
  private final boolean overwrite;
  private final ExportGuard guard;

  SnapshotExport(CopyJob job, CopyLocation place, boolean overwrite, ExportGuard guard) {
    this.guard = guard;
    this.job = job;
    this.place = place;
    this.overwrite = overwrite;
  }

  /**
   * @param since null for a full export
   */
  void run(SnapshotName name, @Nullable SnapshotName since) throws IOException {
    Snapshot snapshot = job.volume().snapshots().get(name);
    Snapshot base = since == null ? null : job.volume().snapshots().get(since);
    if (base != null && base.number() >= snapshot.number()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          since + " is not older than " + name + "; --since names the older of the two");
    }
    if (place.isStream()) {
      try (OutputStream out = place.write()) {
        job.onFailureSay("the output so far is an incomplete export");
        write(new IscsiEndpoint(job.openSnapshot(snapshot), true), snapshot, base, out);
      }
    } else {
      toFile(snapshot, base);
    }
  }

  private void toFile(Snapshot snapshot, @Nullable Snapshot base) throws IOException {
    PartialFile file = new PartialFile(place.file(), overwrite);
    job.onFailureSay("no export was written");
    file.createTemporarily(job.cleanup());
    IscsiEndpoint disk = new IscsiEndpoint(job.openSnapshot(snapshot), true);
    try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
      write(disk, snapshot, base, Channels.newOutputStream(channel));
      channel.force(true);
    }
    if (job.options().isVerify()) {
      try (InputStream in = new BufferedInputStream(Files.newInputStream(file.path()))) {
        ExportReader written = new ExportReader(in, job.damage());
        job.copy().verify(written, disk, written.header().coveredBytes());
      }
    }
    file.complete(() -> job.onFailureSay("the export is written"));
  }

  private void write(
      IscsiEndpoint disk, Snapshot snapshot, @Nullable Snapshot base, OutputStream out)
      throws IOException {
    if (base != null) {
      hold(base);
    }
    ExportHeader header =
        new ExportHeader(
            SnapshotIdentity.of(snapshot),
            base == null ? null : SnapshotIdentity.of(base),
            snapshot.taken(),
            snapshot.sizeBytes(),
            disk.blockBytes(),
            guard.isDamaged());
    job.tell(header + ".");
    ExportWriter writer = ExportWriter.begin(out, header, job.damage().isSkipped());
    Ranges ranges = base == null ? disk.rangesFrom(0) : job.changes(base.name(), snapshot);
    job.copy().run(new EndpointSource(disk, ranges, job.damage()), writer, header.coveredBytes());
    requireSame(snapshot);
    if (base != null) {
      requireSame(base);
    }
    guard.requireUnchanged();
    writer.finish();
  }

  /** Mounts the base, so that neither a schedule nor a user deletes it during the export. */
  private void hold(Snapshot base) {
    try {
      job.openSnapshot(base);
    } catch (IOException | CommandFailure e) {
      job.tell("Don't delete " + base.name() + " meanwhile; it can't be held: " + e.getMessage());
    }
  }

  /** Needed because all lookups were by name, and names can be reused. */
  private void requireSame(Snapshot snapshot) throws IOException {
    if (!SnapshotIdentity.of(snapshot).matches(job.volume().snapshots().get(snapshot.name()))) {
      throw new IOException(snapshot.name() + " was deleted and taken anew meanwhile");
    }
  }
}
