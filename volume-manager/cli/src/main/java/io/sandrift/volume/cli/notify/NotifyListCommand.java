package io.sandrift.volume.cli.notify;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift notify list}, which lists the notification channels for alerts, and
 * the results of their deliveries.
 */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the channels, and how their deliveries went.",
    footer = "  sandrift notify list")
final class NotifyListCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    JsonNode answer = shared.connect().get(NotifyCommand.CHANNELS);
    shared.print(answer, () -> table(answer.path("channels")));
  }

  static TextTable table(Iterable<JsonNode> channels) {
    TextTable table =
        TextTable.headed("NAME", "KIND", "TO", "GETS", "LAST DELIVERY", "WAITING", "ERROR");
    for (JsonNode channel : channels) {
      table.row(
          channel.path("name").asText(),
          channel.path("kind").asText()
              + (channel.has("format") ? " (" + channel.path("format").asText() + ")" : ""),
          channel.path("destination").asText(),
          channel.has("everySeconds")
              ? "every " + Words.rounded(Duration.ofSeconds(channel.path("everySeconds").asLong()))
              : channel.path("onlyCritical").asBoolean() ? "critical alerts" : "all alerts",
          channel.has("lastDelivered")
              ? PeriodOptions.shown(Instant.parse(channel.path("lastDelivered").asText()))
              : "-",
          channel.path("waiting").asText(),
          channel.path("error").asText("-"));
    }
    return table;
  }
}
