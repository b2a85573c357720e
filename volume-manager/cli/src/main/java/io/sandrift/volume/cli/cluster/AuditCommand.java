package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.audit.AuditEntryView;
import io.sandrift.volume.api.audit.AuditView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.Terminal;
import io.sandrift.volume.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code sandrift audit}: shows the audit log. */
@Command(
    name = "audit",
    description = {
      "Show what happened, the newest first: changes and who made them, refused logins, lost servers, alerts.",
      "",
      "Changes and logins are kept by the server that was asked, in audit/ in its data directory. Another server keeps a second copy, and 'notify add' forwards them. Every server keeps the servers' and alerts' history."
    },
    subcommands = {AuditStatusCommand.class, AuditCopyCommand.class},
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
      description = "Only what this user did; for single sign-on, also a subject.")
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
    Answer<AuditView> audit =
        ask(
            "/v1/audit?limit="
                + limit
                + AdminClient.parameter("user", user)
                + AdminClient.parameter("action", action)
                + AdminClient.parameter("volume", volume)
                + period.parameters());
    shared.print(audit, view -> table(view, Terminal.console().isPresent()));
    if (shared.isTable() && audit.value().entries().size() == limit) {
      shared.err().println("There may be more; raise --limit, or go back with --until.");
    }
    for (AuditView.Copy copy : audit.value().copies()) {
      shared.note(
          "The entries of server %s come from its copy at server %s, which was complete at %s."
              .formatted(copy.server(), copy.keptBy(), PeriodOptions.shown(copy.completeAt())));
    }
    MissingServersWarning.print(audit.value().missing(), shared.err());
  }

  private Answer<AuditView> ask(String path) {
    String kind = AdminClient.parameter("kind", kinds.isEmpty() ? "all" : String.join(",", kinds));
    return shared.connect().get(path + kind, AuditView.class);
  }

  /** Only a terminal gets wrapped lines, so that grep finds whole entries. */
  static TextTable table(AuditView audit, boolean isTerminal) {
    TextTable table =
        TextTable.headed("AT", "USER", "FROM", "SERVER", "OUTCOME", "TRACE", "WHAT")
            .onlyIfWide("FROM", "SERVER", "TRACE");
    if (isTerminal) {
      table.wrapLastColumn();
    }
    for (AuditEntryView entry : audit.entries()) {
      table.row(
          PeriodOptions.shown(entry.at()),
          cell(entry.user()),
          cell(entry.from()),
          cell(entry.server()),
          entry.id() != null ? "-" : cell(entry.outcome()),
          cell(entry.trace()),
          Objects.requireNonNullElse(entry.description(), ""));
    }
    return table;
  }

  private static String cell(String text) {
    return text.isEmpty() ? "-" : text;
  }
}
