package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.listed;
import static io.sandrift.volume.cli.Cells.size;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the parts of {@code sandrift cluster capacity} that show how much hosts can still write,
 * and what the loss of a server, disk or zone would do.
 */
final class CapacityViews {

  private CapacityViews() {}

  /** A line for each number of copies; none from a server of 0.5. */
  static List<String> writable(JsonNode capacity) {
    List<String> lines = new ArrayList<>();
    for (JsonNode its : capacity.path("writable")) {
      long more = its.path("anyZoneBytes").asLong() - its.path("bytes").asLong();
      lines.add(
          "With %s, hosts can still write %s"
                  .formatted(
                      Words.counted(its.path("copies").asInt(), "copy", "copies"),
                      size(its, "bytes"))
              + (its.has("safeBytes")
                  ? "; " + size(its, "safeBytes") + " if a lost server must still be rebuilt."
                  : ".")
              + (more > 0
                  ? " Another " + new ByteSize(more) + " fit if copies share a zone."
                  : ""));
    }
    return lines;
  }

  static TextTable servers(JsonNode loss) {
    TextTable table = TextTable.headed("SERVER", "CAPACITY", "USED NOW", "USED AFTERWARDS");
    for (JsonNode server : loss.path("servers")) {
      table.row(
          server.path("id").asText(),
          size(server, "capacityBytes"),
          used(server, "usedBytes"),
          used(server, "usedBytesAfter"));
    }
    return table;
  }

  static List<String> effects(JsonNode loss) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Without %s, %s."
            .formatted(
                loss.path("without").asText(),
                loss.path("stopped").isEmpty()
                    ? "no volume stops"
                    : "these volumes stop: " + listed(loss.path("stopped"))));
    if (!loss.path("writesWait").isEmpty()) {
      lines.add("Writes wait for a rebuild in: " + listed(loss.path("writesWait")) + ".");
    }
    lines.add(
        size(loss, "copiedBytes")
            + " are copied"
            + (loss.path("waitsForRemoval").asBoolean() && loss.path("copiedBytes").asLong() > 0
                ? ", but only after 'sandrift server remove' of "
                    + listed(loss.path("lostServers"))
                    + ": so many servers count as an outage."
                : "."));
    if (!loss.path("notRebuilt").isEmpty()) {
      lines.add(
          "These keep too few copies, for lack of free space or of servers: "
              + listed(loss.path("notRebuilt"))
              + ".");
    }
    return lines;
  }

  private static String used(JsonNode server, String field) {
    return "%s (%d %%)"
        .formatted(
            size(server, field),
            Math.round(
                100 * server.path(field).asDouble() / server.path("capacityBytes").asDouble()));
  }
}
