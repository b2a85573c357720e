package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code sandrift server list}, which lists the servers of the cluster. */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the servers of the cluster.",
    footer = {"  sandrift server list"})
public final class ServerListCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  /** Where the admin API keeps the servers. */
  static final String SERVERS = "/v1/servers";

  @Override
  public void run() {
    JsonNode answer = shared.connect().get(SERVERS);
    shared.print(answer, () -> table(answer));
  }

  private static TextTable table(JsonNode answer) {
    boolean hasMaintenance = answer.findValue("maintenanceUntil") != null;
    List<String> heads =
        new ArrayList<>(
            List.of("SERVER", "STATE", "DRAINING", "SESSIONS", "PRESSURE", "MASTER", "PORTAL"));
    if (hasMaintenance) {
      heads.add("MAINTENANCE");
    }
    TextTable table = TextTable.headed(heads.toArray(String[]::new));
    for (JsonNode server : answer.path("servers")) {
      List<String> cells =
          new ArrayList<>(
              List.of(
                  server.path("id").asText(),
                  ServerState.inWords(server.path("state")),
                  server.path("draining").asBoolean() ? "yes" : "no",
                  server.path("sessions").asText(),
                  "%.2f".formatted(server.path("pressure").asDouble()),
                  server.path("master").asBoolean() ? "yes" : "no",
                  server.path("portals").path(0).asText("-")));
      if (hasMaintenance) {
        cells.add(server.has("maintenanceUntil") ? ServerMaintenanceCommand.end(server) : "-");
      }
      table.row(cells.toArray(String[]::new));
    }
    return table;
  }
}
