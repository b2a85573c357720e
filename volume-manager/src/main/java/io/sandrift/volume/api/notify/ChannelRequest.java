package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.Schema;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds a notification channel. It may have only the fields of its kind.
 *
 * @param authority PEM certificates to trust instead of the system's
 * @param label names the cluster in messages
 * @param onlyCritical leaves out warnings
 * @param secretUrl of a webhook, heartbeat or audit-webhook
 * @param secretHeaders of an audit-webhook: lines of the form NAME: VALUE
 * @param format json, or for a webhook slack, mattermost or teams; for syslog lines; for an
 *     audit-webhook lines, otlp, splunk or elastic. By default json, or what the URL suggests
 * @param everySeconds a heartbeat's interval, 10 to 86400; by default 60
 * @param address of a syslog receiver: tls://HOST[:PORT] or tcp://HOST[:PORT]
 * @param smtp the mail server, HOST or HOST:PORT
 * @param tls by default implicit at port 465, and otherwise starttls
 * @param user for the mail server
 * @param from the mail's sender
 * @param to 1 to 20 mail addresses
 */
public record ChannelRequest(
    String name,
    @Schema(values = {"mail", "webhook", "heartbeat", "syslog", "audit-webhook"}) String kind,
    @Default("") String authority,
    Optional<String> label,
    Optional<Boolean> onlyCritical,
    Optional<String> secretUrl,
    Optional<String> secretHeaders,
    @Schema(values = {"json", "slack", "mattermost", "teams", "lines", "otlp", "splunk", "elastic"})
        @Nullable String format,
    Optional<Long> everySeconds,
    Optional<String> address,
    Optional<String> smtp,
    @Schema(values = {"starttls", "implicit", "none"}) @Nullable String tls,
    Optional<String> user,
    Optional<String> password,
    Optional<String> from,
    Optional<List<String>> to)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "ChannelRequest";
  }
}
