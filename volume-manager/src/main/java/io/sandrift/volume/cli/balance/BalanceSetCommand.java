package io.sandrift.volume.cli.balance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.cli.AdminMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code sandrift balance set}. */
@Command(
    name = "set",
    description = {
      "Set how much the planner may do, for the whole cluster.",
      "",
      "  off     Nothing.",
      "  advise  It names slow disks and servers, and says what it would do.",
      "  roles   It also chooses which copy is read, and which is primary.",
      "  full    It also moves data, limits neighbours, and sets slow copies aside.",
      "",
      "While a copy is aside, its partition has one copy fewer. A volume with --min-in-sync 2 always keeps two."
    },
    footer = {"  sandrift balance set advise", "  sandrift balance set full"})
final class BalanceSetCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "MODE", description = "off, advise, roles or full.")
  private String mode = "";

  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    JsonNode status =
        admin
            .connect()
            .put(BalanceCommand.BALANCE, JsonNodeFactory.instance.objectNode().put("mode", mode));
    admin.print(status, () -> BalanceStatusCommand.summary(status));
  }
}
