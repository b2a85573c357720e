package io.sandrift.deploy.images.command;

import io.sandrift.deploy.client.ClientExit;
import io.sandrift.deploy.client.InitiatorMixin;
import io.sandrift.deploy.images.export.ExportReader;
import io.sandrift.deploy.images.format.Compression;
import io.sandrift.deploy.images.format.FirstBytes;
import io.sandrift.deploy.images.format.UnsupportedFormats;
import io.sandrift.deploy.images.format.VirtualDisk;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift volume import}: copies an export, a disk image or another iSCSI disk to a volume.
 */
@Command(
    name = "import",
    description = {
      "Copy an export, a disk image, or a disk of any iSCSI target onto a volume.",
      "The volume's content is replaced, and hosts can't log in until the import ends or is given"
          + " up. A volume that is in use, attached or protected is refused. Zeros take no space.",
      "The first bytes and the file's ending tell the format. gzip, zstd, xz, bzip2 and lz4 are unpacked by their"
          + " programs; qcow2, VMDK, VHDX, VDI and VHD are converted by qemu-img.",
      "An export in a file is checked before anything is written. It creates or grows the volume as"
          + " needed, and leaves a snapshot, which the next incremental export is applied to.",
      "An interrupted raw copy resumes when the same command is given again,"
          + " unless it was from a pipe or a compressed file. A resumed copy, and a copy of a disk,"
          + " are compared with their source at the end.",
      "With a token of the role admin, the volume's access list doesn't matter."
    },
    exitCodeList = {
      ClientExit.FAILURE_LINE,
      ExitCode.NOT_FOUND_LINE,
      "4:the volume has data, and --overwrite wasn't given; or it is in use, protected, not at the"
          + " export's base, or has sectors of another size",
      ClientExit.UNREACHABLE_LINE
    },
    footer = {
      "  sandrift volume import restored --from sunday.export",
      "  sandrift volume import restored --from monday.export",
      "  sandrift volume create db --size 100GiB",
      "  sandrift volume import db --from db.img",
      "  sandrift volume import db --from db.img.gz",
      "  sandrift volume import db --from guest.vmdk --work-dir /scratch",
      "  sandrift volume import db --give-up",
      "  sandrift volume import db --from iscsi://192.0.2.7/iqn.2001-04.com.example:old/1 --verify"
    })
public final class VolumeImportCommand implements Runnable {

  @Mixin private VolumeAddress volume = new VolumeAddress();

  @Option(
      names = "--from",
      paramLabel = "FILE|URL",
      description =
          "A file, - for standard input, or a disk:"
              + " iscsi://[user%%secret@]host[:port][,host[:port]...]/target/lun.")
  private @Nullable String from;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "One of ${COMPLETION-CANDIDATES} (default: what its first bytes and its name agree on). raw takes the bytes as they are, and detect goes by the first bytes alone.")
  private @Nullable ImportFormat format;

  @Option(
      names = "--check",
      description = "Only tell what the export is, and check its checksums; needs no server.")
  private boolean check;

  @Option(
      names = "--overwrite",
      description = "Do it even though the volume has data, which are lost.")
  private boolean overwrite;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "Where a virtual machine's disk is converted; needs free space for its data (default: TMPDIR, or"
              + " /var/tmp).")
  private @Nullable Path workDirectory;

  @Option(
      names = "--give-up",
      description = "Copy nothing, and open a volume whose import didn't end to hosts, as it is.")
  private boolean giveUp;

  @Mixin private CopyOptions copy = new CopyOptions();
  @Mixin private InitiatorMixin how = new InitiatorMixin();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    if (giveUp) {
      refuseIf(from != null, "--give-up copies nothing; leave out --from");
      giveUp();
      return;
    }
    if (from == null) {
      throw new ParameterException(
          spec.commandLine(), "Missing required option: '--from=FILE|URL'");
    }
    CopyLocation place = new CopyLocation(from);
    refuseIf(
        place.isStream() && copy.isVerify(),
        "--verify reads the image again, and standard input or a pipe can't be");
    refuseIf(
        mustBeExport() && (place.isDisk() || isLiteral()),
        "--check and --format backup are not for raw images or disks");
    CopyJob.run(volume, how, copy, spec.commandLine().getErr(), job -> importFrom(place, job));
  }

  private void giveUp() {
    volume.imports().abandon();
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "Hosts may use volume '" + volume.name() + "' again. It holds what the import has left.");
    out.flush();
  }

  private void refuseIf(boolean isWrong, String why) {
    if (isWrong) {
      throw new ParameterException(spec.commandLine(), why);
    }
  }

  private boolean mustBeExport() {
    return check || format == ImportFormat.backup;
  }

  private boolean isLiteral() {
    return format == ImportFormat.raw;
  }

  private void importFrom(CopyLocation place, CopyJob job) throws IOException {
    if (!check) {
      job.onFailureSay("nothing was written");
    }
    if (place.isDisk()) {
      images(job).fromDisk(place.text());
      return;
    }
    try (ImportSource source = ImportSource.open(place, format)) {
      if (isLiteral()) {
        images(job).from(source);
      } else {
        importRecognized(source, job);
      }
    }
  }

  private void importRecognized(ImportSource source, CopyJob job) throws IOException {
    FirstBytes first = FirstBytes.peek(source.content());
    Optional<String> unsupported =
        UnsupportedFormats.describe(first)
            .or(() -> Compression.of(first).map(inner -> "compressed twice; unpack it first"));
    if (unsupported.isPresent()) {
      throw new IOException(
          "%s is %s (--format raw takes any bytes as they are)"
              .formatted(source.name(), unsupported.get()));
    } else if (check) {
      new SnapshotImport(job, source, overwrite).check();
    } else if (mustBeExport() || ExportReader.recognizes(source.content())) {
      if (!source.isPipe()) {
        source.requireCertainCompression();
      }
      new SnapshotImport(job, source, overwrite).run();
    } else {
      importImage(source, VirtualDisk.of(first), job);
    }
  }

  private void importImage(ImportSource source, Optional<VirtualDisk> virtualDisk, CopyJob job)
      throws IOException {
    source.requireCertainFormat(virtualDisk);
    if (virtualDisk.isPresent()) {
      new VirtualDiskImport(job, images(job), workDirectory()).run(source, virtualDisk.get());
    } else {
      images(job).from(source);
    }
  }

  private ImageImport images(CopyJob job) {
    return new ImageImport(job, overwrite, isLiteral());
  }

  /** Not /tmp, which is often in memory. */
  private Path workDirectory() {
    if (workDirectory != null) {
      return workDirectory;
    }
    String chosen = System.getenv("TMPDIR");
    return Path.of(chosen == null || chosen.isEmpty() ? "/var/tmp" : chosen);
  }
}
