package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code sandrift snapshot}: commands about volumes' snapshots. */
@Command(
    name = "snapshot",
    description = {
      "Take snapshots of volumes, compare, mount and delete them, and roll back to them.",
      "",
      "A snapshot is named VOLUME:NAME. 'sandrift volume create --from' makes a clone of one."
    },
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      SnapshotCreateCommand.class,
      SnapshotListCommand.class,
      SnapshotShowCommand.class,
      SnapshotLabelCommand.class,
      SnapshotChangesCommand.class,
      SnapshotPublishCommand.class,
      SnapshotUnpublishCommand.class,
      SnapshotRollbackCommand.class,
      SnapshotScheduleCommand.class,
      SnapshotDeleteCommand.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      SnapshotMixin.NOT_FOUND_LINE,
      SnapshotMixin.CONFLICT_LINE,
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  sandrift snapshot create db:monday log:monday",
      "  sandrift snapshot list db",
      "  sandrift snapshot rollback db:monday",
      "  sandrift volume create test --from db:monday"
    })
public final class SnapshotCommand implements Runnable {

  /** Where the admin API keeps the snapshots. */
  public static final String SNAPSHOTS = "/v1/snapshots";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "say what to do: create, list, show, label, changes, publish, unpublish, rollback, schedule or"
            + " delete");
  }
}
