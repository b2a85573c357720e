package io.sandrift.volume.cli.backup;

import io.sandrift.volume.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code sandrift backup}. */
@Command(
    name = "backup",
    description = {
      "Back volumes up to S3 or a directory, verify the backups, and restore them in any cluster.",
      "",
      "Every backup is whole, and only changes are sent. The servers do the work, so it goes on when"
          + " a command ends."
    },
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      BackupTargetCommand.class,
      BackupScheduleCommand.class,
      BackupReportCommands.Status.class,
      BackupJobCommands.Create.class,
      BackupReportCommands.Listing.class,
      BackupJobCommands.Verify.class,
      BackupRestoreCommands.Restore.class,
      BackupRestoreCommands.Follow.class,
      BackupRestoreCommands.Promote.class,
      BackupJobCommands.AcceptLoss.class,
      BackupJobCommands.Delete.class,
      BackupJobCommands.Collect.class,
      BackupJobCommands.Cancel.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      BackupMixin.NOT_FOUND_LINE,
      BackupMixin.CONFLICT_LINE,
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  sandrift backup target add nas file:///mnt/nas/sandrift --key-file nas.key",
      "  sandrift backup schedule --class gold --to nas --every 1h --keep 24",
      "  sandrift backup restore nas db --as db-test"
    })
public final class BackupCommand implements Runnable {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "say what to do: target, schedule, status, create, list, verify, restore, follow, promote, accept-loss, delete, collect or cancel");
  }
}
