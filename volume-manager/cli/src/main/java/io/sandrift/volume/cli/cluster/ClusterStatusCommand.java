package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.joined;
import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.LineWrapper;
import io.sandrift.volume.cli.Terminal;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift cluster status}, which shows the cluster's health, its current
 * problems, and all its servers.
 */
@Command(
    name = "status",
    description = {
      "Show the cluster's health, what is wrong, and all servers. Any server answers for all.",
      "",
      "-o wide adds the servers' addresses and zones, and a line for each volume that lacks copies."
    },
    exitCodeList = ExitCode.FAILURE_LINE + "; or, with --check, not all is well",
    footer = {
      "  sandrift cluster status",
      "  sandrift cluster status --check -o json",
      "  sandrift cluster status --admin 127.0.0.1:8481"
    })
public final class ClusterStatusCommand implements Runnable {

  /** The API lists this among a server's roles. */
  private static final String DRAINING = "draining";

  @Option(
      names = "--check",
      description = "End with exit code 1 unless the health is ok; warnings don't count.")
  private boolean check;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    JsonNode cluster = shared.connect().get("/v1/cluster");
    if (shared.isTable()) {
      printHealth(cluster);
    }
    shared.print(cluster, () -> servers(cluster));
    if (check && !cluster.path("health").asText().equals("ok")) {
      throw new CommandFailure(
          ExitCode.FAILURE, "the cluster is " + cluster.path("health").asText());
    }
  }

  private void printHealth(JsonNode cluster) {
    PrintWriter out = shared.out();
    // Scripts search for whole sentences, so these are wrapped only at a terminal.
    int width = Terminal.console().isPresent() ? TextTable.MAX_WIDTH : Integer.MAX_VALUE;
    health(cluster, shared.isWide())
        .forEach(line -> LineWrapper.wrap(line, width).forEach(out::println));
    out.println();
  }

  /**
   * The lines above the table of servers.
   *
   * @param isByVolume whether each volume gets a line, and not each cause
   */
  static List<String> health(JsonNode cluster, boolean isByVolume) {
    List<String> lines = new ArrayList<>();
    lines.add("Health: " + cluster.path("health").asText());
    cluster
        .path(isByVolume || !cluster.has("causes") ? "problems" : "causes")
        .forEach(problem -> lines.add("  - " + problem.asText()));
    cluster.path("warnings").forEach(warning -> lines.add("Warning: " + warning.asText()));
    if (cluster.has("volumes")) {
      lines.add("Volumes: " + counts(cluster.path("volumes")));
    }
    cluster.path("notes").forEach(note -> lines.add("  - " + note.asText()));
    return lines.stream().map(ControlCharacters::escapeLine).toList();
  }

  static TextTable servers(JsonNode cluster) {
    TextTable table =
        TextTable.headed(
                "SERVER",
                "STATE",
                "SESSIONS",
                "USED",
                "CAPACITY",
                "VERSION",
                "PORTALS",
                "ADMIN",
                "ZONE",
                "ROLES")
            .onlyIfWide("PORTALS", "ADMIN", "ZONE");
    for (JsonNode server : cluster.path("servers")) {
      table.row(
          server.path("id").asText(),
          state(server),
          server.path("sessions").asText("-"),
          sizeIfKnown(server, "allocatedBytes"),
          sizeIfKnown(server, "capacityBytes"),
          server.path("version").asText("-"),
          joined(server.path("portals"), ","),
          server.path("admin").asText("-"),
          server.path("zone").asText("-"),
          roles(server));
    }
    return table;
  }

  /** The API's {@code health} is about the server's process, and says nothing of single disks. */
  private static String state(JsonNode server) {
    String health = ServerState.inWords(server.path("health"));
    if (!health.equals("ok")) {
      return health;
    }
    if (!server.path("deadDisks").isEmpty()) {
      return "degraded";
    }
    if (server.has("maintenanceUntil")) {
      return "maintenance";
    }
    if (server.path("roles").valueStream().map(JsonNode::asText).anyMatch(DRAINING::equals)) {
      return server.path("sessions").asInt() == 0 ? "drained" : DRAINING;
    }
    return health;
  }

  private static String roles(JsonNode server) {
    StringJoiner roles = new StringJoiner(",").setEmptyValue("-");
    server
        .path("roles")
        .valueStream()
        .map(JsonNode::asText)
        .filter(role -> !role.equals(DRAINING))
        .forEach(roles::add);
    return roles.toString();
  }

  /** {@code 1 degraded, 12 whole}. */
  private static String counts(JsonNode byState) {
    StringJoiner counts = new StringJoiner(", ").setEmptyValue("none");
    for (var state : byState.properties()) {
      if (!state.getValue().isEmpty()) {
        counts.add(state.getValue().size() + " " + state.getKey());
      }
    }
    return ControlCharacters.escapeLine(counts.toString());
  }
}
