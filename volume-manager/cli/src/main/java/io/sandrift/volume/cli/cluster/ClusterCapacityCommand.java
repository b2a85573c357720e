package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.size;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.SizeConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.Warnings;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift cluster capacity}, which shows the used, free and provisioned space,
 * how much hosts can still write, and how long it will be until a disk is full. It can also show
 * the effect of adding capacity, or of losing a server or a disk.
 */
@Command(
    name = "capacity",
    description = {
      "Show the space that is used, free and provisioned, how much hosts can still write, and how long until a disk is full.",
      "",
      "PROVISIONED is what the thin volumes and their copies take once they are full; snapshots come on top. The forecast needs three minutes of history, and uses up to a week."
    },
    footer = {
      "  sandrift cluster capacity",
      "  sandrift cluster capacity --add 2TiB",
      "  sandrift cluster capacity --without server-2",
      "  sandrift cluster capacity --without server-2:d1"
    })
final class ClusterCapacityCommand implements Runnable {
  @Option(
      names = "--add",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description =
          "As if this much more were provisioned: a planned volume's size times its copies.")
  private ByteSize more = new ByteSize(0);

  @Option(
      names = "--without",
      paramLabel = "SERVER|DISK|ZONE",
      description =
          "Show what its loss would do: which volumes stop, how much is copied, and how full each server ends. Changes nothing.")
  private @Nullable String without;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    if (without != null && more.bytes() > 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "--without goes by the data that are there; leave out --add");
    }
    AdminClient server = shared.connect();
    if (without != null) {
      JsonNode loss = server.get("/v1/capacity/without/" + ApiPaths.encoded(without));
      shared.print(loss, () -> CapacityViews.servers(loss));
      printLines(CapacityViews.effects(loss));
      return;
    }
    JsonNode capacity = server.get("/v1/capacity?addBytes=" + more.bytes());
    shared.print(capacity, () -> withClasses(table(capacity), server));
    printLines(CapacityViews.writable(capacity));
    Warnings.print(capacity, shared.format(), shared.out());
    MissingServersWarning.print(capacity, shared.err());
  }

  private void printLines(List<String> lines) {
    if (shared.isTable()) {
      lines.forEach(line -> shared.out().println(ControlCharacters.escapeLine(line)));
      shared.out().flush();
    }
  }

  private static TextTable table(JsonNode capacity) {
    TextTable table =
        TextTable.headed("SERVER", "CAPACITY", "USED", "FREE", "PROVISIONED", "FULL IN");
    for (JsonNode server : capacity.path("servers")) {
      String id = server.path("id").asText();
      row(table, id, server, forecast(server));
      for (JsonNode its : server.path("classes")) {
        row(table, id + " (" + its.path("diskClass").asText() + ")", its, forecast(its));
      }
    }
    row(
        table,
        "(all)",
        capacity,
        capacity.has("fullFirst")
            ? time(capacity, "fullInSeconds") + " (" + capacity.path("fullFirst").asText() + ")"
            : "-");
    return table;
  }

  private static TextTable withClasses(TextTable table, AdminClient server) {
    JsonNode classes;
    try {
      classes = server.get("/v1/disks").path("classes");
    } catch (CommandFailure olderServer) {
      return table;
    }
    if (classes.size() > 1) {
      for (JsonNode sum : classes) {
        long free = sum.path("capacityBytes").asLong() - sum.path("usedBytes").asLong();
        table.row(
            "(" + sum.path("diskClass").asText() + ")",
            size(sum, "capacityBytes"),
            size(sum, "usedBytes"),
            new ByteSize(Math.max(0, free)).toString(),
            "-",
            "-");
      }
    }
    return table;
  }

  private static void row(TextTable table, String name, JsonNode space, String forecast) {
    double capacity = space.path("capacityBytes").asDouble();
    String share =
        capacity > 0
            ? " (%.0f %%)"
                .formatted(Math.ceil(100 * space.path("promisedBytes").asDouble() / capacity))
            : "";
    table.row(
        name,
        size(space, "capacityBytes"),
        size(space, "usedBytes"),
        size(space, "freeBytes"),
        size(space, "promisedBytes") + share,
        forecast);
  }

  private static String forecast(JsonNode server) {
    if (server.path("freeBytes").asLong() == 0) {
      return "full now";
    }
    if (!server.has("fullInSeconds")) {
      return server.has("basisSeconds") ? "not filling" : "not known yet";
    }
    return "%s (%s a day over the last %s)"
        .formatted(
            time(server, "fullInSeconds"),
            size(server, "growthBytesPerDay"),
            time(server, "basisSeconds"));
  }

  private static String time(JsonNode space, String field) {
    return Words.rounded(Duration.ofSeconds(space.path(field).asLong()));
  }
}
