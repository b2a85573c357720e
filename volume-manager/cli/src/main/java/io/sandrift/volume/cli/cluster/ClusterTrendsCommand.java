package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.monitoring.TrendsView;
import io.sandrift.volume.api.monitoring.TrendsView.Series;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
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
    Answer<TrendsView> trends =
        shared
            .connect()
            .get(
                "/v1/trends?points="
                    + points
                    + AdminClient.parameter("server", server)
                    + period.parameters(),
                TrendsView.class);
    shared.print(trends, ClusterTrendsCommand::table);
  }

  private static TextTable table(TrendsView trends) {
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
    for (int i = 0; i < trends.at().size(); i++) {
      table.row(
          PeriodOptions.shown(Instant.ofEpochSecond(trends.at().get(i))),
          cell(trends, Series.USED, i, size),
          cell(trends, Series.CAPACITY, i, size),
          cell(trends, Series.PROVISIONED, i, size),
          cell(trends, Series.SESSIONS, i, count),
          cell(trends, Series.OPERATIONS, i, count),
          cell(trends, Series.THROUGHPUT, i, size),
          cell(trends, Series.PRESSURE, i, ratio),
          cell(trends, Series.PEAK_PRESSURE, i, ratio),
          cell(trends, Series.LATENCY_P50, i, latency),
          cell(trends, Series.LATENCY_P99, i, latency));
    }
    return table;
  }

  private static String cell(
      TrendsView trends, Series series, int step, DoubleFunction<String> form) {
    Number value = trends.value(series, step);
    return value == null ? "-" : form.apply(value.doubleValue());
  }
}
