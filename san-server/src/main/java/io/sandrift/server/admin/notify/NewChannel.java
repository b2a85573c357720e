package io.sandrift.server.admin.notify;

import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.monitoring.notify.ChannelSender;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.transport.Mail;
import io.sandrift.server.monitoring.notify.transport.Syslog;
import io.sandrift.server.monitoring.notify.transport.Webhook;
import io.sandrift.volume.api.notify.ChannelRequest;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks the request that adds a notification channel, and makes the channel. The audit log
 * recognises the secrets in its body by their field names, and hides them.
 */
final class NewChannel {
  private static final List<String> COMMON = List.of("name", "kind", "authority");
  private static final Map<Channel.Kind, List<String>> OWN =
      Map.of(
          Channel.Kind.MAIL,
              List.of("label", "onlyCritical", "smtp", "tls", "user", "password", "from", "to"),
          Channel.Kind.WEBHOOK, List.of("label", "onlyCritical", "secretUrl", "format"),
          Channel.Kind.HEARTBEAT, List.of("secretUrl", "everySeconds"),
          Channel.Kind.SYSLOG, List.of("label", "address"),
          Channel.Kind.AUDIT_WEBHOOK, List.of("label", "secretUrl"));
  private static final long MIN_SECONDS = 10;
  private static final long MAX_SECONDS = Duration.ofDays(1).toSeconds();
  private static final int MAX_PASSWORD_CHARACTERS = 1000;

  private NewChannel() {}

  /**
   * @throws Problem 422 naming what is wrong
   */
  static Channel read(Exchange exchange, ChannelSender sender, Instant now) {
    ChannelRequest body = exchange.body(ChannelRequest.class);
    Channel.Kind kind = choice(body.kind(), "kind", Channel.Kind.class);
    for (var field : body.json().properties()) {
      if (!COMMON.contains(field.getKey())
          && !OWN.getOrDefault(kind, List.of()).contains(field.getKey())) {
        throw new Problem(
            422,
            (kind == Channel.Kind.AUDIT_WEBHOOK ? "an " : "a ")
                + word(kind)
                + " channel has no '"
                + field.getKey()
                + "'");
      }
    }
    return Problem.checked(422, () -> channel(body, kind, sender, now));
  }

  private static Channel channel(
      ChannelRequest body, Channel.Kind kind, ChannelSender sender, Instant now) {
    String name = body.name();
    String authority = body.authority();
    CertificateAuthorities.context(authority).getSocketFactory();
    Channel.Smtp smtp = kind == Channel.Kind.MAIL ? smtp(body) : null;
    String secret =
        switch (kind) {
          case MAIL -> body.password().orElse("");
          case SYSLOG -> "";
          case WEBHOOK, HEARTBEAT, AUDIT_WEBHOOK ->
              RequestBody.required(body.secretUrl().orElse(null), "secretUrl").strip();
        };
    return new Channel(
        name,
        now.truncatedTo(ChronoUnit.MILLIS),
        kind,
        smtp != null
            ? String.join(", ", smtp.to())
            : kind == Channel.Kind.SYSLOG ? syslog(body, authority) : new Webhook(secret).origin(),
        sender.seal(name, secret),
        authority,
        body.label().orElse("Sandrift"),
        body.onlyCritical().orElse(false),
        body.format() != null
            ? choice(body.format(), "format", Channel.Format.class)
            : defaultFormat(smtp == null ? secret : ""),
        kind == Channel.Kind.HEARTBEAT ? everySeconds(body) : 0,
        smtp);
  }

  private static String syslog(ChannelRequest body, String authority) {
    Syslog receiver = new Syslog(RequestBody.required(body.address().orElse(null), "address"));
    if (!receiver.usesTls() && !authority.isEmpty()) {
      throw new IllegalArgumentException("tcp:// has no TLS, and so no authority; use tls://");
    }
    return receiver.destination();
  }

  /** Slack's and Teams' URLs are known by their hosts. */
  private static Channel.Format defaultFormat(String url) {
    if (url.startsWith("https://hooks.slack.com/")) {
      return Channel.Format.SLACK;
    }
    return url.matches(
            "https://[^/]+\\.(webhook\\.office|logic\\.azure|api\\.powerplatform)\\.com[:/].*")
        ? Channel.Format.TEAMS
        : Channel.Format.JSON;
  }

  private static Channel.Smtp smtp(ChannelRequest body) {
    String user = body.user().orElse("");
    String password = body.password().orElse("");
    if (user.isEmpty() != password.isEmpty() || password.length() > MAX_PASSWORD_CHARACTERS) {
      throw new IllegalArgumentException(
          "give a user and a password of at most "
              + MAX_PASSWORD_CHARACTERS
              + " characters, or neither");
    }
    return Mail.smtp(
        RequestBody.required(body.smtp().orElse(null), "smtp"),
        body.tls() != null ? choice(body.tls(), "tls", Channel.Tls.class) : null,
        user,
        RequestBody.required(body.from().orElse(null), "from"),
        body.to().orElse(List.of()));
  }

  private static long everySeconds(ChannelRequest body) {
    long seconds = body.everySeconds().orElse(60L);
    if (seconds < MIN_SECONDS || seconds > MAX_SECONDS) {
      throw new IllegalArgumentException(
          "a heartbeat every " + seconds + " s is out of range; expected 10s to 1d");
    }
    return seconds;
  }

  private static <E extends Enum<E>> E choice(String text, String field, Class<E> type) {
    List<E> all = List.of(type.getEnumConstants());
    return all.stream()
        .filter(each -> word(each).equalsIgnoreCase(text))
        .findAny()
        .orElseThrow(
            () ->
                new Problem(
                    422,
                    "field '"
                        + field
                        + "' is none of "
                        + Words.listed(all.stream().map(NewChannel::word).toList())));
  }

  /** As the API writes a choice. */
  static String word(Enum<?> choice) {
    return choice.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
