package io.sandrift.volume.cli.volume;

import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift volume map}, which shows which servers hold which of a volume's
 * partitions.
 */
@Command(
    name = "map",
    description = "Show which server holds which of a volume's partitions, and how many extents.",
    footer = {
      "  sandrift volume map scratch",
      "  sandrift volume map scratch --partitions",
      "  sandrift volume map scratch -o json | jq '.partitions[] | select(.server == \"a\")'"
    })
final class VolumeMapCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Option(names = "--partitions", description = "A line for each partition, with its epoch.")
  private boolean partitions;

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    JsonNode map = shared.connect().get(name.path() + "/map");
    shared.print(map, () -> partitions ? partitions(map) : servers(map));
    if (shared.isTable()) {
      shared.err().println();
      VolumeViews.redundancy(TextTable.ofPairs(), map.path("redundancy")).print(shared.err());
      for (JsonNode server : map.path("servers")) {
        if (server.has("missing")) {
          shared.note(server.path("missing").asText());
        }
      }
    }
  }

  private static TextTable servers(JsonNode map) {
    TextTable table =
        TextTable.headed("SERVER", "PARTITIONS", "EXTENTS", "USED", "COPIES", "PRIMARY OF");
    for (JsonNode server : map.path("servers")) {
      table.row(
          MissingDisk.inWords(server.path("server").asText()),
          server.path("partitions").asText(),
          server.path("extents").asText("-"),
          sizeIfKnown(server, "allocatedBytes"),
          server.path("copies").asText("-"),
          ranges(map.path("partitions"), server.path("server").asText()));
    }
    return table;
  }

  private static TextTable partitions(JsonNode map) {
    TextTable table =
        TextTable.headed("PARTITION", "SERVER", "EPOCH", "COPIES", "IN SYNC", "STATE");
    for (JsonNode partition : map.path("partitions")) {
      table.row(
          partition.path("partition").asText(),
          MissingDisk.inWords(partition.path("server").asText()),
          partition.path("epoch").asText(),
          joined(partition.path("replicas")),
          joined(partition.path("inSync")),
          state(partition));
    }
    return table;
  }

  /** Returns {@code ok}, or the problem. */
  private static String state(JsonNode partition) {
    StringJoiner state = new StringJoiner(", ").setEmptyValue("ok");
    if (!partition.path("served").asBoolean(true)) {
      state.add("not served");
    }
    for (var copy : partition.path("copies").properties()) {
      if (!copy.getValue().asText().equals("in-sync")) {
        state.add(copy.getKey() + " " + copy.getValue().asText());
      }
    }
    return MissingDisk.inWords(state.toString());
  }

  /** {@code 0-3,7} for the partitions of one server. */
  private static String ranges(JsonNode partitions, String server) {
    List<Integer> numbers = new ArrayList<>();
    for (JsonNode partition : partitions) {
      if (partition.path("server").asText().equals(server)) {
        numbers.add(partition.path("partition").asInt());
      }
    }
    return Words.ranges(numbers);
  }

  private static String joined(JsonNode texts) {
    StringJoiner joined = new StringJoiner(",");
    texts.forEach(text -> joined.add(text.asText()));
    return MissingDisk.inWords(joined.toString());
  }
}
