package io.sandrift.volume.cli.balance;

import picocli.CommandLine.Command;

/**
 * The command {@code sandrift balance}, which groups the subcommands that show and configure the
 * automatic rebalancing of data for slow disks, load and free space.
 */
@Command(
    name = "balance",
    description = "Show and set how data are rebalanced for slow disks, load and free space.",
    subcommands = {BalanceStatusCommand.class, BalanceSetCommand.class},
    footer = {"  sandrift balance status", "  sandrift balance set full"})
public final class BalanceCommand {
  static final String BALANCE = "/v1/balance";
}
