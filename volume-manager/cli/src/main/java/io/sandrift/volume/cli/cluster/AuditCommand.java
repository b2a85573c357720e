package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.Terminal;
import io.sandrift.volume.cli.TextTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code sandrift audit}: shows the audit log. */
@Command(
    name = "audit",
    description = {
      "Show what happened, the newest first: changes and who made them, refused logins, lost servers, alerts.",
      "",
      "Changes and logins are kept by the server that was asked, in audit/ in its data directory. Every server keeps the servers' and alerts' history."
    },
    footer = {
      "  sandrift audit",
      "  sandrift audit --user ann --since 2h",
      "  sandrift audit --since yesterday --until today --volume db",
      "  sandrift audit --kind server,alert --since 'last week'",
      "  sandrift audit --action DELETE --limit 20 -o json"
    })
public final class AuditCommand implements Runnable {

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      split = ",",
      description = "Only these: change, login, server, alert.")
  private List<String> kinds = new ArrayList<>();

  @Option(names = "--volume", paramLabel = "NAME", description = "Only what concerns this volume.")
  private String volume = "";

  @Option(
      names = "--user",
      paramLabel = "NAME",
      defaultValue = "",
      description = "Only what this user did.")
  private String user = "";

  @Option(
      names = "--action",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "Only what has this in its action, such as drain, or DELETE.")
  private String action = "";

  @Mixin private PeriodOptions period = new PeriodOptions();

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "50",
      description = "The most, 1 to 1000 (default ${DEFAULT-VALUE}).")
  private int limit;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    JsonNode audit =
        ask(
            "/v1/audit?limit="
                + limit
                + AdminClient.parameter("user", user)
                + AdminClient.parameter("action", action)
                + AdminClient.parameter("volume", volume)
                + period.parameters());
    shared.print(audit, () -> table(audit, Terminal.console().isPresent()));
    if (shared.isTable() && audit.path("entries").size() == limit) {
      shared.err().println("There may be more; raise --limit, or go back with --until.");
    }
    MissingServersWarning.print(audit, shared.err());
  }

  private JsonNode ask(String path) {
    AdminClient server = shared.connect();
    try {
      return server.get(
          path + AdminClient.parameter("kind", kinds.isEmpty() ? "all" : String.join(",", kinds)));
    } catch (CommandFailure e) {
      if (kinds.isEmpty() && String.valueOf(e.getMessage()).contains("unknown parameter 'kind'")) {
        // The server is older, and logs only changes.
        return server.get(path);
      }
      throw e;
    }
  }

  /** Only a terminal gets wrapped lines, so that grep finds whole entries. */
  static TextTable table(JsonNode audit, boolean isTerminal) {
    TextTable table =
        TextTable.headed("AT", "USER", "FROM", "SERVER", "OUTCOME", "TRACE", "WHAT")
            .onlyIfWide("FROM", "SERVER", "TRACE");
    if (isTerminal) {
      table.wrapLastColumn();
    }
    for (JsonNode entry : audit.path("entries")) {
      table.row(
          PeriodOptions.shown(Instant.parse(entry.path("at").asText())),
          cell(entry, "user"),
          cell(entry, "from"),
          cell(entry, "server"),
          entry.has("id") ? "-" : cell(entry, "outcome"),
          cell(entry, "trace"),
          what(entry));
    }
    return table;
  }

  /** Older servers send no description, and the oldest no summary either. */
  private static String what(JsonNode entry) {
    String request = entry.path("request").asText() + " " + entry.path("detail").asText();
    return entry.path("description").asText(entry.path("summary").asText(request));
  }

  private static String cell(JsonNode entry, String field) {
    String text = entry.path(field).asText();
    return text.isEmpty() ? "-" : text;
  }
}
