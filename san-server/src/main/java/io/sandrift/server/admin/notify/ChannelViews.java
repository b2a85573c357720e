package io.sandrift.server.admin.notify;

import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Outbox;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.audit.AuditStatusView;
import io.sandrift.volume.api.notify.ChannelView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the views of notification channels, from their settings and their deliveries. Pure. */
final class ChannelViews {

  private ChannelViews() {}

  /** A channel for alerts or heartbeats. */
  static ChannelView of(Channel channel, Outbox outbox) {
    Outbox.Attempt attempt = outbox.attempt();
    return view(
        channel,
        attempt.deliveredMillis() > 0 ? Instant.ofEpochMilli(attempt.deliveredMillis()) : null,
        attempt.failures() > 0 ? "at " + attempt.server() + ": " + attempt.error() : null,
        outbox.waiting().size());
  }

  /** A channel for the audit log, to which every server sends its own entries. */
  static ChannelView of(Channel channel, AuditStatusView status) {
    List<Instant> deliveries = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    long waiting = 0;
    for (AuditStatusView.Server server : status.servers()) {
      for (AuditStatusView.Progress progress : server.channels()) {
        if (progress.name().equals(channel.name())) {
          waiting += progress.waiting();
          Optional.ofNullable(progress.lastDelivered()).ifPresent(deliveries::add);
          if (progress.error() != null) {
            errors.add("at " + server.server() + ": " + progress.error());
          }
        }
      }
    }
    status
        .missing()
        .forEach(server -> errors.add("at " + server.server() + ": " + server.reason()));
    return view(
        channel,
        deliveries.isEmpty() ? null : Collections.max(deliveries),
        errors.isEmpty() ? null : errors.get(0),
        waiting);
  }

  private static ChannelView view(
      Channel channel, @Nullable Instant lastDelivered, @Nullable String error, long waiting) {
    Channel.Kind kind = channel.kind();
    boolean isHeartbeat = kind == Channel.Kind.HEARTBEAT;
    Channel.Smtp smtp = channel.smtp();
    return new ChannelView(
        channel.name(),
        new OpenEnum<>(NewChannel.word(kind)),
        channel.destination(),
        channel.created(),
        isHeartbeat ? channel.everySeconds() : null,
        isHeartbeat ? null : channel.label(),
        (isHeartbeat || kind.isForAudit()) ? null : channel.onlyCritical(),
        kind.formats().size() > 1 ? NewChannel.word(channel.format()) : null,
        smtp == null ? null : smtp.host() + ":" + smtp.port(),
        smtp == null ? null : NewChannel.word(smtp.tls()),
        smtp == null ? null : smtp.from(),
        lastDelivered,
        error,
        waiting);
  }
}
