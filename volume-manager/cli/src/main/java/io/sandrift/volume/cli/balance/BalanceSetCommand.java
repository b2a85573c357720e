package io.sandrift.volume.cli.balance;

import io.sandrift.volume.api.balance.BalanceRequest;
import io.sandrift.volume.api.balance.BalanceView;
import io.sandrift.volume.cli.AdminMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift balance set}, which sets how much automatic rebalancing the cluster
 * may do: nothing, only give advice, also choose the primaries and the replicas that serve reads,
 * or also move data and throttle volumes.
 */
@Command(
    name = "set",
    description = {
      "Set how much the planner may do, for the whole cluster.",
      "",
      "  off     Nothing.",
      "  advise  It names slow disks and servers, and says what it would do.",
      "  roles   It also chooses which copy is read, and which is primary.",
      "  full    It also moves data, replaces slow copies, and limits neighbours.",
      "",
      "A slow copy gets every write until its replacement is in sync, unless two other copies are in sync. A volume with --min-in-sync 2 always keeps two."
    },
    footer = {
      "  sandrift balance set advise",
      "  sandrift balance set full",
      "  sandrift balance set full --allow-aside"
    })
final class BalanceSetCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "MODE", description = "off, advise, roles or full.")
  private String mode = "";

  @Option(
      names = "--allow-aside",
      description =
          "With full: stop writing to a slow copy while it is replaced, even if only one other is in sync. If that one fails meanwhile, writes are lost. Holds until the next 'balance set'.")
  private boolean allowsAside;

  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    BalanceRequest body = new BalanceRequest(mode, allowsAside);
    admin.print(
        admin.connect().put(BalanceCommand.BALANCE, body, BalanceView.class),
        BalanceStatusCommand::summary);
  }
}
