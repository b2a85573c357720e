package io.sandrift.volume.cli.notify;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.TextTable;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift notify silences}, which lists the silences (temporary suppressions of
 * alert notifications) that have not ended.
 */
@Command(
    name = "silences",
    description = "List the silences that have not ended.",
    footer = "  sandrift notify silences")
final class SilenceListCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    JsonNode answer = shared.connect().get(NotifyCommand.SILENCES);
    shared.print(answer, () -> table(answer.path("silences")));
  }

  static TextTable table(Iterable<JsonNode> silences) {
    TextTable table = TextTable.headed("ID", "ALERT", "SERVER", "VOLUME", "UNTIL", "BY", "REASON");
    for (JsonNode silence : silences) {
      table.row(
          silence.path("id").asText(),
          criterion(silence.path("alert")),
          criterion(silence.path("server")),
          criterion(silence.path("volume")),
          PeriodOptions.shown(Instant.parse(silence.path("until").asText())),
          silence.path("by").asText(),
          silence.path("reason").asText());
    }
    return table;
  }

  private static String criterion(JsonNode value) {
    return value.asText().isEmpty() ? "any" : value.asText();
  }
}
