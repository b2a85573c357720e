package io.sandrift.volume.cli.backup;

import picocli.CommandLine.Command;

/**
 * The command {@code sandrift backup}, which groups the subcommands that back volumes up to S3 or a
 * directory, verify the backups, and restore them.
 */
@Command(
    name = "backup",
    description = {
      "Back volumes up to S3 or a directory, verify the backups, and restore them in any cluster.",
      "",
      "Every backup is complete, but only changes are sent. The servers do the work, so it continues when"
          + " a command ends."
    },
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
      BackupExpireCommand.class,
      BackupJobCommands.Collect.class,
      BackupJobCommands.Cancel.class
    },
    exitCodeList = {BackupMixin.NOT_FOUND_LINE, BackupMixin.CONFLICT_LINE},
    footer = {
      "  sandrift backup target add nas file:///mnt/nas/sandrift --key-file nas.key",
      "  sandrift backup schedule --service-class gold --to nas --every 1h --keep 24",
      "  sandrift backup restore nas db --as db-test"
    })
public final class BackupCommand {}
