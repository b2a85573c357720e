package io.sandrift.deploy.disks;

import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.disk.DiskCalls;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code sandrift disk remove}: drains a disk or declares it lost, and removes it from its server.
 */
@Command(
    name = "remove",
    description = {
      "Drain a working disk, erase it, and forget it. On its own machine, also unmount it, if Sandrift has formatted it.",
      "The copies on a missing, hung or failed disk are declared lost, and rebuilt at once."
    },
    exitCodeList = {
      "3:there is no such server or disk",
      "4:it was refused, and nothing was changed; the message says why"
    },
    footer = {"  sandrift disk remove c:d2", "  sandrift disk remove c:d2 --accept-loss"})
final class DiskRemoveCommand implements Runnable {
  @Parameters(
      index = "0",
      paramLabel = "SERVER:DISK",
      description = "The disk, as 'sandrift disk list' names it.")
  private String disk = "";

  @Option(
      names = "--accept-loss",
      description = "Remove a dead disk even if it has the only copy of some data.")
  private boolean acceptsLoss;

  @Option(names = "--no-wait", description = "Return at once; the server continues.")
  private boolean isDetached;

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();
  @Mixin private AdminMixin admin = new AdminMixin();
  @Mixin private MachineOptions options;

  DiskRemoveCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    if (acceptsLoss) {
      consent.require(List.of(DiskRemoval.lossOf(disk)), admin.err());
    }
    DiskRemoval removal = new DiskRemoval(disk, admin, admin::connect, options);
    if (isDetached) {
      new DiskCalls(admin).print(removal.begin(acceptsLoss));
    } else {
      removal.run(acceptsLoss);
    }
  }
}
