package io.sandrift.volume.cli.volume;

import io.sandrift.volume.cli.ExitCode;
import picocli.CommandLine.Command;

/** {@code sandrift volume}: creates, shows, grows and deletes volumes. */
@Command(
    name = "volume",
    description = "Create, list, show, change and delete volumes.",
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
    exitCodeList = {ExitCode.NOT_FOUND_LINE, ExitCode.CONFLICT_LINE},
    footer = {
      "  sandrift volume create scratch --size 10GiB",
      "  sandrift volume list",
      "  sandrift volume resize scratch --size 20GiB",
      "  sandrift volume set scratch --multipath",
      "  sandrift volume replicas scratch 3",
      "  sandrift volume delete scratch"
    })
public final class VolumeCommand {}
