package io.sandrift.volume.cli.disk;

import picocli.CommandLine.Command;

/** {@code sandrift disk}. */
@Command(
    name = "disk",
    description = {"Add, list, empty, replace and remove the disks of servers."},
    subcommands = {
      DiskListCommand.class,
      DiskSetCommand.class,
      DiskDrainCommand.class,
      DiskUndrainCommand.class
    },
    footer = {"  sandrift disk add /dev/sdb", "  sandrift disk list"})
public final class DiskCommand {}
