package io.sandrift.volume.cli.snapshot;

import picocli.CommandLine.Command;

/** {@code sandrift snapshot}: commands about volumes' snapshots. */
@Command(
    name = "snapshot",
    description = {
      "Take snapshots of volumes, compare, mount and delete them, and roll back to them.",
      "",
      "A snapshot is named VOLUME:NAME. 'sandrift volume create --from' makes a clone of one."
    },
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
    exitCodeList = {SnapshotMixin.NOT_FOUND_LINE, SnapshotMixin.CONFLICT_LINE},
    footer = {
      "  sandrift snapshot create db:monday log:monday",
      "  sandrift snapshot list db",
      "  sandrift snapshot rollback db:monday",
      "  sandrift volume create test --from db:monday"
    })
public final class SnapshotCommand {

  /** Where the admin API keeps the snapshots. */
  public static final String SNAPSHOTS = "/v1/snapshots";
}
