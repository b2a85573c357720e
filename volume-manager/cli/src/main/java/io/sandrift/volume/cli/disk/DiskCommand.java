package io.sandrift.volume.cli.disk;

import picocli.CommandLine.Command;

/**
 * The command {@code sandrift disk}, which groups the subcommands that manage the servers' data
 * disks.
 */
@Command(
    name = "disk",
    description = {"Add, list, empty, replace and remove the disks of servers."},
    subcommands = {
      DiskListCommand.class,
      DiskSetCommand.class,
      DiskDrainCommand.class,
      DiskUndrainCommand.class,
      DiskKeyStatusCommand.class
    },
    footer = {"  sandrift disk add /dev/sdb", "  sandrift disk list"})
public final class DiskCommand {}
