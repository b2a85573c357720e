package io.sandrift.volume.cli.balance;

import static io.sandrift.volume.cli.Cells.size;

import io.sandrift.volume.api.balance.BalanceView;
import io.sandrift.volume.api.balance.PlannerView;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.TextTable;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift balance status}, which shows the state of automatic rebalancing: each
 * disk's load, what is slow, which data are moving, and what each decision gained.
 */
@Command(
    name = "status",
    description = {
      "Show each disk's load, what is slow, what moves, and what each decision gained.",
      "",
      "DELAY is how long a request that needed the disk has lately taken. HEAT is the reads and writes a second that hosts ask of it."
    },
    footer = {"  sandrift balance status", "  sandrift balance status -o json"})
final class BalanceStatusCommand implements Runnable {
  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    Answer<BalanceView> answer = admin.connect().get(BalanceCommand.BALANCE, BalanceView.class);
    PlannerView status = answer.value().planner();
    admin.print(answer, BalanceStatusCommand::summary);
    if (admin.isTable()) {
      admin.section(disks(status.disks()));
      admin.section(moves(status.moves()));
      status.decisions().forEach(each -> admin.section(decision(each)));
    }
  }

  static TextTable summary(BalanceView balance) {
    PlannerView status = balance.planner();
    TextTable pairs =
        TextTable.ofPairs().row("Mode", status.mode().text()).row("Master", status.master());
    if (balance.allowAside()) {
      pairs.row("Aside", "allowed, even if only one other copy is in sync");
    }
    if (!status.obstacle().isEmpty()) {
      pairs.row("Held up", status.obstacle());
    }
    for (PlannerView.SlowRow slow : status.slow()) {
      String part =
          slow.disk().isEmpty()
              ? "server " + slow.server()
              : "disk " + slow.server() + ":" + slow.disk();
      pairs.row(
          "Slow",
          "%s (%s): %s"
              .formatted(
                  part, slow.standing().text().replace("normal", "still in use"), slow.reason()));
      if (slow.remedy() != null) {
        pairs.row("Remedy", slow.remedy());
      }
    }
    for (NeighbourLimit limit : status.limits()) {
      pairs.row(
          "Limited",
          "%s to %s IOPS, so that %s gets its minimum"
              .formatted(limit.volume(), limit.maxIops(), limit.protects()));
    }
    return pairs;
  }

  private static TextTable disks(List<PlannerView.DiskRow> disks) {
    TextTable table = TextTable.headed("DISK", "CLASS", "USED", "BUSY", "DELAY", "HEAT");
    for (PlannerView.DiskRow disk : disks) {
      table.row(
          disk.server() + ":" + disk.name(),
          disk.diskClass(),
          Math.round(100.0 * disk.usedBytes() / Math.max(1, disk.capacityBytes())) + "%",
          Math.round(100 * disk.busy()) + "%",
          disk.waitMillis() + "ms",
          String.valueOf(disk.heat()));
    }
    return table;
  }

  private static TextTable moves(List<PlannerView.MoveRow> moves) {
    TextTable table =
        TextTable.headed("MOVING", "PARTITION", "SIZE", "FROM", "TO", "WHY IT LEAVES THAT DISK");
    for (PlannerView.MoveRow move : moves) {
      table.row(
          move.volume(),
          String.valueOf(move.partition()),
          size(move.bytes()),
          move.from(),
          move.to(),
          move.reason());
    }
    return table;
  }

  private static TextTable decision(PlannerView.DecisionRow decision) {
    String who = decision.volume().isEmpty() ? "all hosts" : decision.volume();
    return TextTable.ofPairs()
        .row(
            decision.advice() ? "Advised" : "Decided",
            decision.at().truncatedTo(ChronoUnit.SECONDS) + "  " + decision.action())
        .row("Because", decision.reason())
        .row(
            "Service",
            who
                + " got "
                + decision.before().inWords()
                + (decision.after() != null
                    ? " before, and " + decision.after().inWords() + " after"
                    : ""));
  }
}
