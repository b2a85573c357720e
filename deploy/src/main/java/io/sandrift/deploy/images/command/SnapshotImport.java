package io.sandrift.deploy.images.command;

import io.sandrift.client.DeviceUrl;
import io.sandrift.deploy.images.EndpointSink;
import io.sandrift.deploy.images.IscsiEndpoint;
import io.sandrift.deploy.images.Sink;
import io.sandrift.deploy.images.export.ExportHeader;
import io.sandrift.deploy.images.export.ExportReader;
import io.sandrift.deploy.images.export.SnapshotIdentity;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeAddress;
import io.sandrift.volume.cli.VolumeSnapshots;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Restores an export to a volume. It then takes a snapshot, which the next incremental import uses
 * as its base.
 */
final class SnapshotImport {

  private final CopyJob job;
  private final VolumeAddress volume;
  private final ImportSource source;
  private final boolean overwrite;

  SnapshotImport(CopyJob job, ImportSource source, boolean overwrite) {
    this.job = job;
    this.volume = job.volume();
    this.source = source;
    this.overwrite = overwrite;
  }

  void check() throws IOException {
    ExportReader export = reader(source.content());
    job.tell(export.header() + ".");
    job.copy().check(export, export.header().coveredBytes());
    if (!job.damage().ranges().isEmpty()) {
      job.damage().report().forEach(job::tell);
      throw new IOException(
          "the export is damaged; an import with --skip-damaged restores the rest");
    }
    job.tell(
        job.damage().isSkipped()
            ? "All its data can be restored with --skip-damaged."
            : "It is complete, and all its checksums are right.");
  }

  void run() throws IOException {
    volume.givenUrl().map(job::url).ifPresent(this::requireOwnTarget);
    ImportMark mark = ImportMark.find(job);
    ExportReader export = reader(source.content());
    ExportHeader header = export.header();
    job.tell(header + ".");
    if (header.isDamaged()) {
      mark.markSourceDamaged();
    }
    if (!source.isPipe()) {
      // Checking the export may take hours, so check the volume first, and again afterwards.
      requireSuitable(header);
      try (InputStream again = source.again()) {
        job.copy().check(reader(again), header.coveredBytes());
      }
    }
    requireSuitable(header);
    SnapshotIdentity base = header.base();
    String remedy =
        base == null
            ? "repeat with --overwrite"
            : "repeat after 'sandrift snapshot rollback " + requireAt(base) + "'";
    String name = "the export of " + header.snapshot();
    if (volume.state().isEmpty()) {
      volume.create(header.sizeBytes(), header.blockBytes());
      job.tell("Created volume '" + volume.name() + "'.");
      job.onFailureSay("volume '" + volume.name() + "' was created, and is empty");
      mark.begin(name, remedy);
    }
    IscsiEndpoint disk = openLargeEnough(header);
    Sink sink = base == null ? EndpointSink.replacing(disk) : EndpointSink.updating(disk);
    job.copy().run(export, mark.beginAtFirstChunk(name, remedy, sink), header.coveredBytes());
    if (job.options().isVerify()) {
      try (InputStream again = source.again()) {
        job.copy().verify(reader(again), disk, header.coveredBytes());
      }
    }
    finish(mark, header.snapshot().restoredTo(volume.name()));
  }

  private ExportReader reader(InputStream in) throws IOException {
    return new ExportReader(in, job.damage());
  }

  /**
   * Takes the snapshot, and then lets hosts in. If the snapshot fails, the volume is still
   * completely restored.
   */
  private void finish(ImportMark mark, SnapshotName snapshot) {
    try {
      replaceSnapshot(snapshot);
    } catch (CommandFailure e) {
      mark.end();
      job.onFailureSay("the volume is restored, but lacks the snapshot that an increment needs");
      throw e;
    }
    mark.end();
    job.tell("Restored. The next increment needs the snapshot " + snapshot + ".");
  }

  /** The checks and the snapshot go by the volume's name, so the data must go there too. */
  private void requireOwnTarget(DeviceUrl url) {
    IscsiName own = new IscsiName(volume.targetName());
    if (!url.target().equals(own)) {
      throw refusal(
          ExitCode.USAGE,
          "is the target %s, and --volume-url names %s; correct it, or leave it out"
              .formatted(own, url.target()));
    }
  }

  private void requireSuitable(ExportHeader header) {
    SnapshotIdentity base = header.base();
    VolumeAddress.State state = volume.state().orElse(null);
    if (state == null) {
      if (base != null) {
        throw refusal(ExitCode.NOT_FOUND, "doesn't exist; import the full export first");
      }
      return;
    }
    if (state.blockBytes() != header.blockBytes()) {
      throw refusal(
          ExitCode.CONFLICT,
          "has blocks of %d bytes, and the export of %d; import to a new volume"
              .formatted(state.blockBytes(), header.blockBytes()));
    }
    job.requireReplaceable(state);
    if (base != null) {
      snapshotsOf(base);
    } else if (!overwrite && state.hasData()) {
      throw job.refusalToReplaceData();
    }
  }

  /** The volume's snapshots that are the base itself or restored from it; at least one. */
  private List<SnapshotName> snapshotsOf(SnapshotIdentity base) {
    List<SnapshotName> found =
        volume.snapshots().of(volume.name()).stream()
            .filter(base::matches)
            .map(Snapshot::name)
            .toList();
    if (found.isEmpty()) {
      throw refusal(
          ExitCode.CONFLICT,
          "has no snapshot of the export's base, " + base + "; import the export of that first");
    }
    return found;
  }

  /** The snapshot of the base since which nothing was written to the volume. */
  private SnapshotName requireAt(SnapshotIdentity base) throws IOException {
    List<SnapshotName> candidates = snapshotsOf(base);
    for (SnapshotName candidate : candidates) {
      if (job.changesSince(candidate).isEmpty()) {
        return candidate;
      }
    }
    throw refusal(
        ExitCode.CONFLICT,
        "has changed since the export's base; go back there with 'sandrift snapshot rollback "
            + candidates.get(0)
            + "'");
  }

  private IscsiEndpoint openLargeEnough(ExportHeader header) throws IOException {
    if (volume.state().filter(state -> state.sizeBytes() < header.sizeBytes()).isPresent()) {
      volume.grow(header.sizeBytes());
      job.tell("Grew volume '" + volume.name() + "' to " + new ByteSize(header.sizeBytes()) + ".");
    }
    return new IscsiEndpoint(job.openVolume(header.sizeBytes()), true);
  }

  private void replaceSnapshot(SnapshotName name) {
    VolumeSnapshots snapshots = volume.snapshots();
    // A snapshot from an earlier restore has the same bytes, but everything written since then
    // would count as changed.
    if (snapshots.of(volume.name()).stream().anyMatch(each -> each.name().equals(name))) {
      snapshots.delete(name);
    }
    snapshots.take(name);
  }

  private CommandFailure refusal(int exitCode, String what) {
    return new CommandFailure(exitCode, "volume '" + volume.name() + "' " + what);
  }
}
