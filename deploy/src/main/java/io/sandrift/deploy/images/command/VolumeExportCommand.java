package io.sandrift.deploy.images.command;

import io.sandrift.deploy.client.ClientExit;
import io.sandrift.deploy.client.InitiatorMixin;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.Terminal;
import io.sandrift.volume.cli.VolumeAddress;
import io.sandrift.volume.lineage.SnapshotName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift volume export}: copies a volume or snapshot to a file, a pipe or another iSCSI
 * disk.
 */
@Command(
    name = "export",
    description = {
      "Copy a volume or its snapshot to a file, to standard output, or onto a disk of any iSCSI target.",
      "With --snapshot it writes an export: thin, with checksums, and with --since only what has"
          + " changed.",
      "Without, it writes a raw image of the volume as it is now. An admin's export reads a"
          + " temporary snapshot; any other reads the volume twice, and fails if it has changed.",
      "A file appears when it is complete, and only its owner can read it. A raw file has holes"
          + " where the volume has zeros. An interrupted raw copy of a snapshot, to a file or an"
          + " iSCSI disk, resumes when the same command is given again.",
      "With a token of the role admin, the volume's access list doesn't matter."
    },
    exitCodeList = {
      ClientExit.FAILURE_LINE,
      ExitCode.NOT_FOUND_LINE + " or snapshot",
      "4:the destination has data, and --overwrite wasn't given; or its sectors have another size; or the source is incomplete or damaged",
      ClientExit.UNREACHABLE_LINE
    },
    footer = {
      "  sandrift volume export db --snapshot sunday --to sunday.export",
      "  sandrift volume export db --snapshot monday --since sunday --to monday.export",
      "  sandrift volume export db --snapshot sunday --to rest.export --skip-damaged",
      "  sandrift volume export db --to db.img",
      "  set -o pipefail; sandrift volume export db --to - | gzip > db.img.gz",
      "  sandrift volume export db --to iscsi://192.0.2.7/iqn.2001-04.com.example:new/1 --overwrite"
          + " --verify"
    })
public final class VolumeExportCommand implements Runnable {

  @Mixin private VolumeAddress volume = new VolumeAddress();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "FILE|URL",
      description =
          "A file, - for standard output, or a disk:"
              + " iscsi://[user%%secret@]host[:port][,host[:port]...]/target/lun.")
  private String to = "";

  @Option(
      names = "--snapshot",
      paramLabel = "NAME",
      description = "Copy this snapshot of the volume. It is published for as long as that takes.")
  private @Nullable String snapshot;

  @Option(
      names = "--since",
      paramLabel = "NAME",
      description = "Only what has changed since this older snapshot: an incremental export.")
  private @Nullable String since;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "One of ${COMPLETION-CANDIDATES} (default: backup for a snapshot, unless to a disk).")
  private @Nullable CopyFormat format;

  @Option(
      names = "--overwrite",
      description = "Replace the file, or the disk's content; needed for a disk.")
  private boolean overwrite;

  @Option(
      names = "--accept-loss",
      description =
          "Also a damaged volume or snapshot, which may have lost data. An export file keeps that mark.")
  private boolean acceptsLoss;

  @Mixin private CopyOptions copy = new CopyOptions();
  @Mixin private InitiatorMixin how = new InitiatorMixin();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    CopyLocation place = new CopyLocation(to);
    boolean isExport =
        format == null ? snapshot != null && !place.isDisk() : format == CopyFormat.backup;
    refuseIf(since != null && snapshot == null, "--since needs --snapshot, the newer of the two");
    refuseIf(
        isExport && snapshot == null, "an export is made of a snapshot; name it with --snapshot");
    refuseIf(isExport && place.isDisk(), "a disk takes a raw image, and no export");
    refuseIf(since != null && !isExport, "--since makes an export, and no raw image or disk");
    refuseIf(
        place.isStream() && copy.isVerify(),
        "--verify reads the copy again, and standard output or a pipe can't be");
    refuseIf(
        place.isStandard() && Terminal.console().isPresent(),
        "standard output is a terminal; redirect it to a pipe or a file");
    SnapshotName newer = snapshot == null ? null : named(snapshot);
    SnapshotName older = since == null ? null : named(since);
    CopyJob.run(
        volume,
        how,
        copy,
        spec.commandLine().getErr(),
        job -> {
          ExportGuard guard = new ExportGuard(job, newer, acceptsLoss);
          if (isExport && newer != null) {
            new SnapshotExport(job, place, overwrite, guard).run(newer, older);
          } else {
            new ImageExport(job, place, overwrite, format == CopyFormat.raw, guard).run(newer);
          }
        });
  }

  /** Takes {@code monday} as well as {@code db:monday}. */
  private SnapshotName named(String text) {
    try {
      SnapshotName name =
          text.contains(":") ? SnapshotName.parse(text) : new SnapshotName(volume.name(), text);
      refuseIf(
          !name.volume().equals(volume.name()),
          name + " is no snapshot of volume '" + volume.name() + "'");
      return name;
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private void refuseIf(boolean isWrong, String why) {
    if (isWrong) {
      throw new ParameterException(spec.commandLine(), why);
    }
  }
}
