package io.sandrift.server.admin.notify;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.monitoring.notify.ChannelSender;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.transport.CollectorUrls;
import io.sandrift.server.monitoring.notify.transport.Mail;
import io.sandrift.server.monitoring.notify.transport.Syslog;
import io.sandrift.server.monitoring.notify.transport.Webhook;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.volume.api.notify.ChannelRequest;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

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
          Channel.Kind.SYSLOG, List.of("label", "address", "format"),
          Channel.Kind.AUDIT_WEBHOOK, List.of("label", "secretUrl", "format", "secretHeaders"));
  private static final long MIN_SECONDS = 10;
  private static final long MAX_SECONDS = Duration.ofDays(1).toSeconds();
  private static final int MAX_PASSWORD_CHARACTERS = 1000;

  private NewChannel() {}

  /**
   * @param members the running servers
   * @throws Problem 422 naming what is wrong; 409 if one of the servers couldn't use the channel
   */
  static Channel read(Exchange exchange, ChannelSender sender, List<Member> members, Instant now) {
    ChannelRequest body = exchange.body(ChannelRequest.class);
    Channel.Kind kind = choice(body.kind(), "kind", List.of(Channel.Kind.values()));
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
    Channel channel = Problem.checked(422, () -> channel(body, kind, sender, now));
    if (kind.isForAudit()
        && (channel.format() != Channel.Format.JSON || body.secretHeaders().isPresent())) {
      requireUpgraded(members);
    }
    return channel;
  }

  /** A server of 0.8 would ignore the channel, and keep its entries until it is upgraded. */
  private static void requireUpgraded(List<Member> members) {
    List<ServerId> older = Feature.AUDIT_FORMATS.lackingAmong(members);
    if (!older.isEmpty()) {
      throw new Problem(
          409,
          "a server of 0.8 sends its audit log only as json, and without headers; first upgrade "
              + Words.listed(older.stream().map(ServerId::value).toList()));
    }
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
              Webhook.secret(
                  RequestBody.required(body.secretUrl().orElse(null), "secretUrl"),
                  body.secretHeaders().orElse(""));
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
        format(body, kind),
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

  private static Channel.Format format(ChannelRequest body, Channel.Kind kind) {
    String url = body.secretUrl().orElse("").strip();
    if (kind == Channel.Kind.AUDIT_WEBHOOK) {
      Optional<String> objection = CollectorUrls.objection(url);
      if (objection.isPresent()) {
        throw new IllegalArgumentException(objection.get());
      }
    }
    if (body.format() != null) {
      return choice(body.format(), "format", kind.formats());
    }
    return switch (kind) {
      case WEBHOOK -> defaultFormat(url);
      case AUDIT_WEBHOOK -> CollectorUrls.defaultFormat(url);
      case MAIL, HEARTBEAT, SYSLOG -> Channel.Format.JSON;
    };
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
        body.tls() != null ? choice(body.tls(), "tls", List.of(Channel.Tls.values())) : null,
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

  private static <E extends Enum<E>> E choice(String text, String field, List<E> all) {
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
