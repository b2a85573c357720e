package io.sandrift.volume.cli.notify;

import io.sandrift.volume.api.notify.ChannelRequest;
import io.sandrift.volume.api.notify.ChannelView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.SecretFile;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift notify add}, which adds a notification channel for alerts (mail, a
 * webhook or a heartbeat), or a receiver of the audit log.
 */
@Command(
    name = "add",
    description = {
      "Add a channel: mail, a webhook, a heartbeat, or a receiver of the audit log.",
      "",
      "Mail and webhooks get one message when alerts open, and one when they end. A receiver of the audit log gets every entry. URLs, headers and passwords are stored encrypted, and never shown again."
    },
    exitCodeList = "4:there is a channel of that name, or a server has not been upgraded",
    footer = {
      "  sandrift notify add ops --mail ops@example.com --from san@example.com \\",
      "      --smtp smtp.example.com:587 --user san --password-file smtp.password",
      "  sandrift notify add chat --webhook slack.url --format slack",
      "  sandrift notify add alive --heartbeat https://monitor.example.com/ping/4f2a --every 1m",
      "  sandrift notify add siem --syslog tls://logs.example.com:6514 --ca-file logs-ca.pem",
      "  sandrift notify add logs --audit-webhook https://logs.example.com:4318/v1/logs \\",
      "      --format otlp --header-file logs.headers"
    })
final class NotifyAddCommand implements Runnable {

  /** The kinds of channel, each with the options that not all kinds have. */
  private static final Map<String, List<String>> OPTIONS =
      Map.of(
          "mail",
              List.of(
                  "--smtp",
                  "--from",
                  "--tls",
                  "--user",
                  "--password-file",
                  "--label",
                  "--only-critical"),
          "webhook", List.of("--format", "--label", "--only-critical"),
          "heartbeat", List.of("--every"),
          "syslog", List.of("--format", "--label"),
          "audit-webhook", List.of("--format", "--header-file", "--label"));

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the channel.")
  private String name = "";

  @Option(
      names = "--mail",
      paramLabel = "ADDRESS",
      split = "[,;](?=(?:[^\"]*\"[^\"]*\")*[^\"]*$)",
      splitSynopsisLabel = ",",
      description = "Send mail to these.")
  private List<String> recipients = new ArrayList<>();

  @Option(
      names = "--smtp",
      paramLabel = "HOST[:PORT]",
      description = "The mail server (default port 587).")
  private @Nullable String smtp;

  @Option(names = "--from", paramLabel = "ADDRESS", description = "The sender of the mail.")
  private @Nullable String from;

  @Option(
      names = "--tls",
      paramLabel = "KIND",
      description = "starttls, implicit or none (default: implicit at port 465, else starttls).")
  private @Nullable String tls;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "Log in at the mail server as this user.")
  private @Nullable String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "Holds the user's password; - is standard input.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--webhook",
      paramLabel = "URL|FILE",
      description = "Post to this URL, or to the one in this file; - is standard input.")
  private @Nullable String webhook;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "json, or for --webhook slack, mattermost or teams; for --syslog lines; for --audit-webhook lines, otlp, splunk or elastic (default: json, or what the URL suggests).")
  private @Nullable String format;

  @Option(
      names = "--heartbeat",
      paramLabel = "URL|FILE",
      description = "Request this URL regularly, so that its service notices a dead cluster.")
  private @Nullable String heartbeat;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "The heartbeat's interval (default 1m).")
  private @Nullable String every;

  @Option(
      names = "--syslog",
      paramLabel = "ADDRESS",
      description =
          "Send the audit log to tls://HOST[:PORT] (port 6514), or unencrypted to tcp://HOST[:PORT] (514).")
  private @Nullable String syslog;

  @Option(
      names = "--audit-webhook",
      paramLabel = "URL|FILE",
      description = "Post the audit log to this URL, or to the one in this file.")
  private @Nullable String auditWebhook;

  @Option(
      names = "--header-file",
      paramLabel = "FILE",
      description =
          "Holds secret headers for --audit-webhook, as lines NAME: VALUE; - is standard input.")
  private @Nullable Path headerFile;

  @Option(names = "--only-critical", description = "Leave out warnings.")
  private boolean onlyCritical;

  @Option(
      names = "--label",
      paramLabel = "TEXT",
      description = "Names this cluster in messages (default Sandrift).")
  private @Nullable String label;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description = "Trust the authority in this PEM file instead of the system's.")
  private @Nullable Path authority;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    String kind = kind();
    ChannelRequest body;
    try {
      body = body(kind);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
    shared.print(
        shared.connect().post(NotifyCommand.CHANNELS, body, ChannelView.class),
        channel -> NotifyListCommand.table(List.of(channel)));
    if (shared.isTable()) {
      shared.err().println("Try it with 'sandrift notify test " + name + "'.");
    }
  }

  private String kind() {
    Predicate<String> isGiven = shared.command().commandLine().getParseResult()::hasMatchedOption;
    List<String> kinds =
        OPTIONS.keySet().stream().filter(each -> isGiven.test("--" + each)).toList();
    if (kinds.size() != 1) {
      throw shared.misuse(
          "give one of --mail, --webhook, --heartbeat, --syslog and --audit-webhook");
    }
    String kind = kinds.get(0);
    for (String option : OPTIONS.values().stream().flatMap(List::stream).sorted().toList()) {
      if (isGiven.test(option) && !OPTIONS.getOrDefault(kind, List.of()).contains(option)) {
        throw shared.misuse(option + " doesn't go with --" + kind);
      }
    }
    if (kind.equals("mail") && (smtp == null || from == null)) {
      throw shared.misuse("--mail needs --smtp and --from");
    }
    return kind;
  }

  private Optional<String> headers() throws IOException {
    if (headerFile == null) {
      return Optional.empty();
    }
    SecretFile.requirePrivate(headerFile);
    String lines = TextFile.read(headerFile);
    if (lines.isBlank()) {
      throw new IOException(headerFile + " has no header");
    }
    return Optional.of(lines);
  }

  private ChannelRequest body(String kind) throws IOException {
    String url = webhook != null ? webhook : heartbeat != null ? heartbeat : auditWebhook;
    return new ChannelRequest(
        name,
        kind,
        authority == null ? "" : TextFile.read(authority),
        Optional.ofNullable(label),
        onlyCritical ? Optional.of(true) : Optional.empty(),
        Optional.ofNullable(
            url == null || url.contains("://") ? url : SecretFile.token(Path.of(url))),
        headers(),
        format,
        Optional.ofNullable(every).map(text -> NotifyCommand.seconds("--every", text)),
        Optional.ofNullable(syslog),
        Optional.ofNullable(smtp),
        tls,
        Optional.ofNullable(user),
        Optional.ofNullable(passwordFile == null ? null : SecretFile.newSecret(passwordFile)),
        Optional.ofNullable(from),
        recipients.isEmpty()
            ? Optional.empty()
            : Optional.of(recipients.stream().map(String::strip).toList()));
  }
}
