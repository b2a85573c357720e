package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.api.cluster.ServerView;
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
    shared.print(shared.connect().get(SERVERS, ServerList.class), ServerListCommand::table);
  }

  private static TextTable table(ServerList answer) {
    boolean hasMaintenance =
        answer.servers().stream().anyMatch(each -> each.maintenanceUntil() != null);
    List<String> heads =
        new ArrayList<>(
            List.of("SERVER", "STATE", "DRAINING", "SESSIONS", "PRESSURE", "MASTER", "PORTAL"));
    if (hasMaintenance) {
      heads.add("MAINTENANCE");
    }
    TextTable table = TextTable.headed(heads.toArray(String[]::new));
    for (ServerView server : answer.servers()) {
      ServerView.Balancing balancing = server.balancing();
      List<String> portals = server.portals();
      List<String> cells =
          new ArrayList<>(
              List.of(
                  server.id(),
                  ServerState.inWords(server.state()),
                  server.draining() ? "yes" : "no",
                  Long.toString(server.sessions()),
                  "%.2f".formatted(balancing == null ? 0 : balancing.pressure()),
                  balancing != null && balancing.master() ? "yes" : "no",
                  portals == null || portals.isEmpty() ? "-" : portals.get(0)));
      if (hasMaintenance) {
        cells.add(ServerMaintenanceCommand.end(server).orElse("-"));
      }

      table.row(cells.toArray(String[]::new));
    }
    return table;
  }
}
