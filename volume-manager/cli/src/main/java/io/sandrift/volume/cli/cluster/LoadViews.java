package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.monitoring.LoadView;
import io.sandrift.volume.api.monitoring.NodeLoadView;
import io.sandrift.volume.api.monitoring.ServerLoadView;
import io.sandrift.volume.cli.Cells;
import io.sandrift.volume.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the admin API's load report as tables, for {@code sandrift load} and {@code top}. */
final class LoadViews {

  private static final int BAR = 20;

  private LoadViews() {}

  static TextTable servers(LoadView load) {
    TextTable table =
        TextTable.headed(
            "SERVER",
            "STATE",
            "PRESSURE",
            "",
            "LIMITED BY",
            "SESSIONS",
            "IN FLIGHT",
            "KNEE",
            "OPS/S",
            "MB/S",
            "P99",
            "CPU");
    for (ServerLoadView server : load.servers()) {
      ServerLoadView.Measurements measured = server.measuredOrZero();
      ServerLoadView.Traffic traffic = measured.traffic();
      table.row(
          server.server(),
          state(server),
          decimals(server.pressure(), 2),
          bar(server.pressure()),
          server.pressure() > 0 ? server.limitedBy() : "-",
          Integer.toString(server.sessions()),
          decimals(traffic.inFlight(), 1),
          decimals(traffic.knee(), 0),
          decimals(traffic.readsPerSecond() + traffic.writesPerSecond(), 0),
          decimals((traffic.readBytesPerSecond() + traffic.writtenBytesPerSecond()) / 1e6, 1),
          millis(measured.latency().latencyP99Micros()),
          decimals(100 * measured.usage().cpu(), 0) + "%");
    }
    return table;
  }

  static TextTable nodes(LoadView load) {
    TextTable table = TextTable.headed("NODE", "LOAD", "INSTANCE", "STATUS", "RATING", "INTAKE OF");
    if (load.nodes() == null) {
      return table;
    }
    for (NodeLoadView node : load.nodes()) {
      for (NodeLoadView.Instance instance : node.instances()) {
        table.row(
            node.node(),
            decimals(node.load(), 2),
            instance.server(),
            instance.status(),
            decimals(instance.rating(), 2),
            intakeOf(node, instance.server()));
      }
    }
    return table;
  }

  /** The service classes of which an instance is the intake, according to its node's own list. */
  private static String intakeOf(NodeLoadView node, String instance) {
    return Cells.joined(
        node.intakes().stream()
            .filter(intake -> instance.equals(intake.server()))
            .map(NodeLoadView.Intake::serviceClass)
            .toList(),
        ", ");
  }

  static String system(LoadView load) {
    return "System: mean pressure "
        + decimals(load.mean(), 2)
        + ", largest "
        + decimals(load.max(), 2)
        + ", imbalance "
        + decimals(load.imbalance(), 2)
        + " (1 is balanced)";
  }

  /** One line for each server that serves worse than the others. */
  static List<String> impairments(LoadView load) {
    List<String> lines = new ArrayList<>();
    for (ServerLoadView server : load.servers()) {
      if (server.impairment() != null) {
        lines.add("Impaired: " + server.impairment().summary());
      }
    }
    return lines;
  }

  private static String state(ServerLoadView server) {
    String liveness = ServerState.inWords(server.liveness());
    if (Boolean.TRUE.equals(server.aside())) {
      return liveness + ", aside";
    }
    return server.draining() ? liveness + ", draining" : liveness;
  }

  private static String bar(double pressure) {
    int full = (int) Math.round(BAR * Math.min(1, Math.max(0, pressure)));
    return "[" + "#".repeat(full) + ".".repeat(BAR - full) + "]";
  }

  private static String millis(double micros) {
    return micros <= 0 ? "-" : decimals(micros / 1000, 2) + " ms";
  }

  private static String decimals(double value, int digits) {
    return String.format(Locale.ROOT, "%." + digits + "f", value);
  }
}
