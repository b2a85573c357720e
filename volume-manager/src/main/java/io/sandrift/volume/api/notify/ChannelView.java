package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A notification channel, and how its deliveries went. It has no secret.
 *
 * @param destination the recipients, or a URL's scheme and host
 * @param everySeconds a heartbeat's interval, 10 to 86400; by default 60
 * @param label names the cluster in messages
 * @param onlyCritical of a channel for alerts
 * @param format what a webhook or a receiver of the audit log expects
 * @param smtp the mail server, HOST or HOST:PORT
 * @param tls by default implicit at port 465, and otherwise starttls
 * @param from the mail's sender
 * @param error why the latest attempt failed
 * @param waiting the messages or audit entries that are not delivered yet
 */
public record ChannelView(
    String name,
    OpenEnum<Kind> kind,
    String destination,
    Instant created,
    @Nullable Long everySeconds,
    @Nullable String label,
    @Nullable Boolean onlyCritical,
    @Schema(values = {"json", "slack", "mattermost", "teams", "lines", "otlp", "splunk", "elastic"})
        @Nullable String format,
    @Nullable String smtp,
    @Schema(values = {"starttls", "implicit", "none"}) @Nullable String tls,
    @Nullable String from,
    @Nullable Instant lastDelivered,
    @Nullable String error,
    long waiting) {

  public enum Kind {
    MAIL,
    WEBHOOK,
    HEARTBEAT,
    SYSLOG,
    AUDIT_WEBHOOK;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
