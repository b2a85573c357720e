package io.sandrift.volume.cli.balance;

import static io.sandrift.volume.cli.Cells.size;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.balance.PlannerDecision;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.TextTable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
    JsonNode status = admin.connect().get(BalanceCommand.BALANCE);
    admin.print(status, () -> summary(status));
    if (admin.isTable()) {
      admin.section(disks(status.path("disks")));
      admin.section(moves(status.path("moves")));
      status.path("decisions").forEach(each -> admin.section(decision(each)));
    }
  }

  static TextTable summary(JsonNode status) {
    TextTable pairs =
        TextTable.ofPairs().row("Mode", text(status, "mode")).row("Master", text(status, "master"));
    if (status.path("allowAside").asBoolean()) {
      pairs.row("Aside", "allowed, even if only one other copy is in sync");
    }
    if (!text(status, "obstacle").isEmpty()) {
      pairs.row("Held up", text(status, "obstacle"));
    }
    for (JsonNode slow : status.path("slow")) {
      String part =
          text(slow, "disk").isEmpty()
              ? "server " + text(slow, "server")
              : "disk " + text(slow, "server") + ":" + text(slow, "disk");
      pairs.row(
          "Slow",
          "%s (%s): %s"
              .formatted(
                  part,
                  text(slow, "standing").replace("normal", "still in use"),
                  text(slow, "reason")));
      if (slow.has("remedy")) {
        pairs.row("Remedy", text(slow, "remedy"));
      }
    }
    for (JsonNode limit : status.path("limits")) {
      pairs.row(
          "Limited",
          "%s to %s IOPS, so that %s gets its minimum"
              .formatted(text(limit, "volume"), text(limit, "maxIops"), text(limit, "protects")));
    }
    return pairs;
  }

  private static TextTable disks(JsonNode disks) {
    TextTable table = TextTable.headed("DISK", "CLASS", "USED", "BUSY", "DELAY", "HEAT");
    for (JsonNode disk : disks) {
      table.row(
          text(disk, "server") + ":" + text(disk, "name"),
          text(disk, "diskClass"),
          Math.round(
                  100
                      * disk.path("usedBytes").asDouble()
                      / Math.max(1, disk.path("capacityBytes").asLong()))
              + "%",
          Math.round(100 * disk.path("busy").asDouble()) + "%",
          text(disk, "waitMillis") + "ms",
          text(disk, "heat"));
    }
    return table;
  }

  private static TextTable moves(JsonNode moves) {
    TextTable table =
        TextTable.headed("MOVING", "PARTITION", "SIZE", "FROM", "TO", "WHY IT LEAVES THAT DISK");
    for (JsonNode move : moves) {
      table.row(
          text(move, "volume"),
          text(move, "partition"),
          size(move, "bytes"),
          text(move, "from"),
          text(move, "to"),
          text(move, "reason"));
    }
    return table;
  }

  private static TextTable decision(JsonNode decision) {
    String who = text(decision, "volume").isEmpty() ? "all hosts" : text(decision, "volume");
    return TextTable.ofPairs()
        .row(
            decision.path("advice").asBoolean() ? "Advised" : "Decided",
            Instant.parse(text(decision, "at")).truncatedTo(ChronoUnit.SECONDS)
                + "  "
                + text(decision, "action"))
        .row("Because", text(decision, "reason"))
        .row(
            "Service",
            who
                + " got "
                + service(decision.path("before"))
                + (decision.has("after")
                    ? " before, and " + service(decision.path("after")) + " after"
                    : ""));
  }

  private static String service(JsonNode service) {
    return new PlannerDecision.HostPerformance(
            service.path("iops").asLong(), service.path("waitMillis").asDouble())
        .inWords();
  }

  private static String text(JsonNode object, String field) {
    return object.path(field).asText();
  }
}
