package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.cluster.Registration;
import io.sandrift.volume.api.cluster.ServerHealthView;
import io.sandrift.volume.api.cluster.ServerHealthView.Usage;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Cells;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.LineWrapper;
import io.sandrift.volume.cli.Terminal;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
    Answer<ClusterStatusView> answer = shared.connect().get("/v1/cluster", ClusterStatusView.class);
    ClusterStatusView cluster = answer.value();
    if (shared.isTable()) {
      printHealth(cluster);
    }
    shared.print(answer, ClusterStatusCommand::servers);
    if (check && !cluster.health().is(ClusterStatusView.Health.OK)) {
      throw new CommandFailure(ExitCode.FAILURE, "the cluster is " + cluster.health());
    }
  }

  private void printHealth(ClusterStatusView cluster) {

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
  static List<String> health(ClusterStatusView cluster, boolean isByVolume) {
    List<String> lines = new ArrayList<>();
    lines.add("Health: " + cluster.health());
    ClusterStatusView.Diagnosis diagnosis = cluster.diagnosis();
    List<String> problems =
        isByVolume || diagnosis.causes() == null ? diagnosis.problems() : diagnosis.causes();
    problems.forEach(problem -> lines.add("  - " + problem));
    diagnosis.warnings().forEach(warning -> lines.add("Warning: " + warning));
    if (cluster.redundancy() != null) {
      lines.add("Volumes: " + counts(cluster.redundancy().volumes()));
    }
    cluster.notes().forEach(note -> lines.add("  - " + note));

    return lines.stream().map(ControlCharacters::escapeLine).toList();
  }

  static TextTable servers(ClusterStatusView cluster) {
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
    for (ServerHealthView server : cluster.servers()) {
      Optional<Usage> usage = Optional.ofNullable(server.usage());
      Optional<Registration> registration = Optional.ofNullable(server.registration());
      table.row(
          server.id(),
          state(server),
          usage.map(its -> Integer.toString(its.sessions())).orElse("-"),
          usage.map(its -> Cells.size(its.allocatedBytes())).orElse("-"),
          usage.map(its -> Cells.size(its.capacityBytes())).orElse("-"),
          registration.map(Registration::version).orElse("-"),
          registration.map(its -> Cells.joined(its.portals(), ",")).orElse("-"),
          registration.map(Registration::admin).orElse("-"),
          registration.map(Registration::zone).orElse("-"),
          Cells.joined(
              roles(server).stream().filter(role -> !role.equals(DRAINING)).toList(), ","));
    }
    return table;
  }

  /** The API's {@code health} is about the server's process, and says nothing of single disks. */
  private static String state(ServerHealthView server) {
    if (!server.health().is(ServerHealthView.Health.OK)) {
      return ServerState.inWords(server.health());
    }
    Usage usage = server.usage();
    if (usage != null && usage.deadDisks() != null && !usage.deadDisks().isEmpty()) {
      return "degraded";
    }
    if (server.maintenanceUntil() != null) {
      return "maintenance";
    }
    if (roles(server).contains(DRAINING)) {
      return usage == null || usage.sessions() == 0 ? "drained" : DRAINING;
    }
    return server.health().text();
  }

  private static List<String> roles(ServerHealthView server) {
    return Objects.requireNonNullElse(server.roles(), List.of());
  }

  /** {@code 1 degraded, 12 whole}. */
  private static String counts(Map<String, List<String>> byState) {
    StringJoiner counts = new StringJoiner(", ").setEmptyValue("none");
    for (var state : byState.entrySet()) {
      if (!state.getValue().isEmpty()) {
        counts.add(state.getValue().size() + " " + state.getKey());
      }
    }
    return ControlCharacters.escapeLine(counts.toString());
  }
}
