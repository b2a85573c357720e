package io.sandrift.volume.cli.cluster;

import picocli.CommandLine.Command;

/** {@code sandrift store}: commands about the data on the servers' disks. */
@Command(
    name = "store",
    description = "Look after what the servers keep on their disks.",
    subcommands = {StoreScrubCommand.class},
    footer = "  sandrift store scrub")
public final class StoreCommand {}
