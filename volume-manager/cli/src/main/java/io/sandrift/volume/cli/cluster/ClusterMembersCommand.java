package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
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
    JsonNode ensemble = shared.connect().get(PATH);
    shared.print(ensemble, () -> table(ensemble));
    if (shared.isTable()) {
      String words =
          ensemble.path("managed").asBoolean()
              ? ensemble.path("problem").asText(ensemble.path("summary").asText())
              : "This cluster's ZooKeeper is embedded or external; 'sandrift cluster init' didn't start it.";
      shared.out().println("\n" + ControlCharacters.escapeLine(words));
      shared.out().flush();
    }
  }

  private static String state(JsonNode machine) {
    if (machine.path("leaving").asBoolean()) {
      return "leaving";
    }
    JsonNode catchUp = machine.path("catchUp");
    if (catchUp.isObject()) {
      return (catchUp.path("stalled").asBoolean() ? "stalled at " : "catching up, ")
          + catchUp.path("percent").asInt()
          + "%";
    }
    return machine.path("running").asBoolean() ? "up" : "down";
  }

  private static TextTable table(JsonNode ensemble) {
    TextTable table =
        TextTable.headed(
            "MACHINE", "ADDRESS", "KIND", "ROLE", "STATE", "ZONE", "CERTIFICATE UNTIL");
    for (JsonNode machine : ensemble.path("machines")) {
      String zone = machine.path("zone").asText();
      table.row(
          machine.path("name").asText(),
          machine.path("address").asText(),
          machine.path("witness").asBoolean() ? "witness" : "server",
          machine.path("role").asText(),
          state(machine),
          zone.isEmpty() ? "-" : zone,
          machine.path("certificateEnd").asText("-"));
    }
    return table;
  }
}
