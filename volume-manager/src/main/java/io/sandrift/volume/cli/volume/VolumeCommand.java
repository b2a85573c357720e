package io.sandrift.volume.cli.volume;

import io.sandrift.volume.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code sandrift volume}: creates, shows, grows and deletes volumes. */
@Command(
    name = "volume",
    description = "Create, list, show, change and delete volumes.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      VolumeCreateCommand.class,
      VolumeListCommand.class,
      VolumeShowCommand.class,
      VolumeLoadCommand.class,
      VolumeMapCommand.class,
      VolumeResizeCommand.class,
      VolumeSetCommand.class,
      VolumeLabelCommand.class,
      VolumeLimitCommand.class,
      VolumeWhyCommand.class,
      VolumeReplicasCommand.class,
      VolumeRecoverCommand.class,
      VolumeRenameCommand.class,
      VolumeProtectCommand.class,
      VolumeUnprotectCommand.class,
      VolumeDeleteCommand.class,
      VolumeRestoreCommand.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      ExitCode.NOT_FOUND_LINE,
      ExitCode.CONFLICT_LINE,
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  sandrift volume create scratch --size 10GiB",
      "  sandrift volume list",
      "  sandrift volume resize scratch --size 20GiB",
      "  sandrift volume set scratch --multipath",
      "  sandrift volume replicas scratch 3",
      "  sandrift volume delete scratch"
    })
public final class VolumeCommand implements Runnable {

  /** This command's model, which picocli injects. */
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "say what to do: create, list, show, map, resize, set, label, limit, why, replicas, recover, rename, protect, unprotect, delete or restore");
  }
}
