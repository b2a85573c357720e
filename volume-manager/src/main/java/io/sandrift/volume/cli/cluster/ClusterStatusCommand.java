package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.joined;
import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.Warnings;
import io.sandrift.volume.text.Visible;
import java.io.PrintWriter;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code sandrift cluster status}. */
@Command(
    name = "status",
    description = "Show all servers, and what is wrong. Any server answers for all.",
    exitCodeList = ExitCode.FAILURE_LINE + "; or, with --check, not all is well",
    footer = {
      "  sandrift cluster status",
      "  sandrift cluster status --check -o json",
      "  sandrift cluster status --admin 127.0.0.1:8481"
    })
public final class ClusterStatusCommand implements Runnable {

  @Option(
      names = "--check",
      description = "End with exit code 1 unless the health is ok; warnings don't count.")
  private boolean check;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    JsonNode cluster = shared.connect().get("/v1/cluster");
    PrintWriter out = shared.out();
    shared.print(cluster, () -> servers(cluster));
    if (shared.isTable()) {
      out.println();
      out.println("Health: " + cluster.path("health").asText());
      cluster
          .path("problems")
          .forEach(problem -> out.println("  - " + Visible.line(problem.asText())));
      Warnings.tell(cluster, shared.format(), out);
      if (cluster.has("volumes")) {
        out.println("Volumes: " + counts(cluster.path("volumes")));
      }
      cluster.path("notes").forEach(note -> out.println("  - " + Visible.line(note.asText())));
      out.flush();
    }
    if (check && !cluster.path("health").asText().equals("ok")) {
      throw new CommandFailure(
          ExitCode.FAILURE, "the cluster is " + cluster.path("health").asText());
    }
  }

  private static TextTable servers(JsonNode cluster) {
    TextTable table =
        TextTable.headed(
            "SERVER",
            "HEALTH",
            "ROLES",
            "SESSIONS",
            "USED",
            "CAPACITY",
            "VERSION",
            "PORTALS",
            "ADMIN",
            "ZONE");
    for (JsonNode server : cluster.path("servers")) {
      table.row(
          server.path("id").asText(),
          ServerState.inWords(server.path("health")),
          joined(server.path("roles"), ","),
          server.path("sessions").asText("-"),
          sizeIfKnown(server, "allocatedBytes"),
          sizeIfKnown(server, "capacityBytes"),
          server.path("version").asText("-"),
          joined(server.path("portals"), ","),
          server.path("admin").asText("-"),
          server.path("zone").asText("-"));
    }
    return table;
  }

  /** {@code 1 degraded, 12 whole}. */
  private static String counts(JsonNode byState) {
    StringJoiner counts = new StringJoiner(", ").setEmptyValue("none");
    for (var state : byState.properties()) {
      if (!state.getValue().isEmpty()) {
        counts.add(state.getValue().size() + " " + state.getKey());
      }
    }
    return Visible.line(counts.toString());
  }
}
