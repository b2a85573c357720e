package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.audit.AuditStatusView;
import io.sandrift.volume.api.audit.AuditStatusView.Progress;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.TextTable;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code sandrift audit status}: shows how far each server has copied and forwarded its log. */
@Command(
    name = "status",
    description = {
      "Show how far each running server has copied and forwarded its audit log.",
      "",
      "LOST counts the entries that a channel will never get: rotated away, damaged, or refused by it."
    },
    footer = {"  sandrift audit status", "  sandrift audit status -o json"})
final class AuditStatusCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    shared.requireNothingBefore("all options");
    Answer<AuditStatusView> answer =
        shared.connect().get("/v1/audit/status", AuditStatusView.class);
    shared.print(answer, AuditStatusCommand::table);
    if (!answer.value().copyEnabled()) {
      shared.note("The audit log has no second copy; 'sandrift audit copy on' keeps one.");
    }
    MissingServersWarning.print(answer.value().missing(), shared.err());
  }

  private static TextTable table(AuditStatusView status) {
    TextTable table =
        TextTable.headed("SERVER", "TO", "STATE", "WAITING", "LOST", "LAST DELIVERY", "ERROR");
    for (AuditStatusView.Server server : status.servers()) {
      Progress copy = server.copy();
      if (copy != null) {
        row(table, server, copy.name().isEmpty() ? "copy" : "copy at " + copy.name(), copy);
      }
      server
          .channels()
          .forEach(channel -> row(table, server, "channel " + channel.name(), channel));
      if (copy == null && server.channels().isEmpty()) {
        table.row(server.server(), "nowhere", "-", "-", "-", "-", "-");
      }
    }
    return table;
  }

  private static void row(
      TextTable table, AuditStatusView.Server server, String to, Progress progress) {
    table.row(
        server.server(),
        to,
        progress.state().text(),
        Long.toString(progress.waiting()),
        Long.toString(progress.lost()),
        progress.lastDelivered() == null ? "-" : PeriodOptions.shown(progress.lastDelivered()),
        Objects.requireNonNullElse(progress.error(), "-"));
  }
}
