package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.TextTable;
import java.time.Instant;
import java.util.Locale;
import java.util.function.DoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift cluster trends}, which shows the history of capacity, load and
 * latency, by default for the last day.
 */
@Command(
    name = "trends",
    description = {
      "Show capacity, load and latency over time; of the last day unless told otherwise.",
      "",
      "Servers keep each minute for a day, and each hour for 31 days. Space is that at the end of a step, PEAK the highest pressure of any server, and the rest are means."
    },
    exitCodeList = "3:there is no such server",
    footer = {
      "  sandrift cluster trends --since 30d",
      "  sandrift cluster trends --server server-2 --since 09:00 --until 09:30",
      "  sandrift cluster trends --since 30d --points 750 -o json"
    })
final class ClusterTrendsCommand implements Runnable {
  @Mixin private PeriodOptions period = new PeriodOptions();

  @Option(names = "--server", paramLabel = "ID", description = "One server instead of the cluster.")
  private String server = "";

  @Option(
      names = "--points",
      paramLabel = "N",
      defaultValue = "31",
      description = "Approximate maximum number of rows, 1 to 750 (default ${DEFAULT-VALUE}).")
  private int points;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    JsonNode trends =
        shared
            .connect()
            .get(
                "/v1/trends?points="
                    + points
                    + AdminClient.parameter("server", server)
                    + period.parameters());
    shared.print(trends, () -> table(trends));
  }

  private static TextTable table(JsonNode trends) {
    DoubleFunction<String> size = bytes -> new ByteSize(Math.round(bytes)).toString();
    DoubleFunction<String> count = number -> Long.toString(Math.round(number));
    DoubleFunction<String> ratio = value -> String.format(Locale.ROOT, "%.2f", value);
    DoubleFunction<String> latency = micros -> String.format(Locale.ROOT, "%.2f ms", micros / 1000);
    TextTable table =
        TextTable.headed(
                "FROM",
                "USED",
                "CAPACITY",
                "PROVISIONED",
                "SESSIONS",
                "IOPS",
                "BYTES/S",
                "PRESSURE",
                "PEAK",
                "P50",
                "P99")
            .onlyIfWide("CAPACITY", "PROVISIONED");
    for (int i = 0; i < trends.path("at").size(); i++) {
      table.row(
          PeriodOptions.shown(Instant.ofEpochSecond(trends.path("at").path(i).asLong())),
          cell(trends, "usedBytes", i, size),
          cell(trends, "capacityBytes", i, size),
          cell(trends, "promisedBytes", i, size),
          cell(trends, "sessions", i, count),
          cell(trends, "operationsPerSecond", i, count),
          cell(trends, "bytesPerSecond", i, size),
          cell(trends, "pressure", i, ratio),
          cell(trends, "peakPressure", i, ratio),
          cell(trends, "latencyP50Micros", i, latency),
          cell(trends, "latencyP99Micros", i, latency));
    }
    return table;
  }

  private static String cell(
      JsonNode trends, String series, int step, DoubleFunction<String> form) {
    JsonNode value = trends.path("series").path(series).path(step);
    return value.isNumber() ? form.apply(value.asDouble()) : "-";
  }
}
