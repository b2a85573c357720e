package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A notification channel, and how its deliveries went. It has no secret.
 *
 * @param destination the recipients, or a URL's scheme and host
 * @param everySeconds of a heartbeat
 * @param onlyCritical of a channel for alerts
 * @param format of a webhook for alerts
 * @param error why the latest attempt failed
 * @param waiting the messages or audit entries that are not delivered yet
 */
@AnswerOf("POST /v1/notifications/channels")
public record ChannelView(
    String name,
    OpenEnum<Kind> kind,
    String destination,
    Instant created,
    @Nullable Long everySeconds,
    @Nullable String label,
    @Nullable Boolean onlyCritical,
    @Nullable String format,
    @Nullable String smtp,
    @Nullable String tls,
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
