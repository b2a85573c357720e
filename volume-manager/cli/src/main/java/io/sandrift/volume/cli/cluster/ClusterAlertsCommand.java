package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.monitoring.AlertList;
import io.sandrift.volume.api.monitoring.AlertView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift cluster alerts}, which lists the open alerts. With {@code --check},
 * it fails if there are any.
 */
@Command(
    name = "alerts",
    description = "Show the open alerts. 'sandrift audit --kind alert' shows past ones.",
    exitCodeList = ExitCode.FAILURE_LINE + "; or, with --check, an alert is open",
    footer = {"  sandrift cluster alerts", "  sandrift cluster alerts --check -o json"})
final class ClusterAlertsCommand implements Runnable {
  @Option(names = "--check", description = "End with exit code 1 if an alert is open.")
  private boolean check;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    Answer<AlertList> answer = server.get("/v1/alerts", AlertList.class);
    List<AlertView> alerts = answer.value().alerts();
    shared.print(answer, list -> table(list, server));
    if (check && !alerts.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILURE, Words.counted(alerts.size(), "alert is", "alerts are") + " open");
    }
  }

  private static TextTable table(AlertList list, AdminClient server) {
    TextTable table = TextTable.headed("ALERT", "SEVERITY", "SINCE", "WHAT");
    for (AlertView alert : list.alerts()) {
      table.row(
          alert.name(),
          alert.severity(),
          PeriodOptions.shown(alert.since()),
          alert.summary()
              + (alert.procedure() == null ? "" : "; see " + server + alert.procedure()));
    }
    return table;
  }
}
