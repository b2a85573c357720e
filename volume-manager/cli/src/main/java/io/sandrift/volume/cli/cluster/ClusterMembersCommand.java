package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.cluster.EnsembleView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Cells;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift cluster members}, which lists the machines of the ZooKeeper ensemble
 * that Sandrift runs, and shows which of them vote.
 */
@Command(
    name = "members",
    description = "List the machines of the ZooKeeper that Sandrift runs, and show which vote.",
    footer = {"  sandrift cluster members", "  sandrift cluster members -o json"})
final class ClusterMembersCommand implements Runnable {

  static final String PATH = "/v1/ensemble";

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<EnsembleView> answer = shared.connect().get(PATH, EnsembleView.class);
    shared.print(answer, ClusterMembersCommand::table);
    if (shared.isTable()) {
      EnsembleView ensemble = answer.value();
      String words =
          ensemble.managed()
              ? Objects.requireNonNullElse(
                  ensemble.problem(), Objects.toString(ensemble.summary(), ""))
              : "This cluster's ZooKeeper is embedded or external; 'sandrift cluster init' didn't start it.";
      shared.out().println("\n" + ControlCharacters.escapeLine(words));
      shared.out().flush();
    }
  }

  private static String state(EnsembleView.Machine machine) {
    if (machine.leaving()) {
      return "leaving";
    }
    EnsembleView.CatchUp catchUp = machine.catchUp();
    if (catchUp != null) {
      return (catchUp.stalled() ? "stalled at " : "catching up, ") + catchUp.percent() + "%";
    }
    return machine.running() ? "up" : "down";
  }

  private static TextTable table(EnsembleView ensemble) {

    TextTable table =
        TextTable.headed(
            "MACHINE", "ADDRESS", "KIND", "ROLE", "STATE", "ZONE", "CERTIFICATE UNTIL");
    for (EnsembleView.Machine machine : ensemble.machines()) {
      table.row(
          machine.name(),
          machine.address(),
          machine.witness() ? "witness" : "server",
          machine.role().text(),
          state(machine),
          machine.zone().isEmpty() ? "-" : machine.zone(),
          Cells.orDash(machine.certificateEnd()));
    }

    return table;
  }
}
