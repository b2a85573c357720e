package io.sandrift.server.monitoring.notify.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.volume.http.HttpSenders;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Sends a notification, a heartbeat or audit entries by mail, HTTP or syslog, depending on the kind
 * of channel.
 *
 * @param dashboard the sender's URL, without a path
 * @param timeout for connecting, and for each answer
 */
public record ChannelTransport(
    ServerId sender, Supplier<String> dashboard, Duration timeout, HttpSenders http) {

  /**
   * @param secret the channel's URL or password
   */
  public void deliver(Delivery delivery, String secret) throws DeliveryException {
    Channel channel = delivery.channel();
    if (channel.kind() == Channel.Kind.MAIL) {
      Mail.send(channel, secret, Objects.requireNonNull(delivery.message()), this);
    } else if (channel.kind().isForAudit()) {
      // The only notification that such a channel gets is a test.
      Instant at = Instant.ofEpochMilli(Objects.requireNonNull(delivery.message()).atMillis());
      forward(channel, testEntries(channel, at), List::of, secret);
    } else {
      new Webhook(secret).call(channel, delivery.message(), this);
    }
  }

  /** Harmless entries that every working receiver of the audit log takes. */
  public List<JsonNode> testEntries(Channel channel, Instant at) {
    return AuditMessages.test(channel, at, sender);
  }

  /**
   * Sends entries of this server's audit log, and returns once the receiver has them all.
   *
   * @param later gives further entries, which are sent too; only syslog asks for them, while it
   *     holds its connection open
   */
  public void forward(
      Channel channel, List<JsonNode> entries, Supplier<List<JsonNode>> later, String secret)
      throws DeliveryException {
    if (channel.kind() == Channel.Kind.SYSLOG) {
      new Syslog(channel.destination())
          .send(
              AuditMessages.syslog(channel, entries, sender),
              () -> AuditMessages.syslog(channel, later.get(), sender),
              channel.authority(),
              Syslog.Timing.of(timeout));
    } else {
      new Webhook(secret).forward(channel, entries, this);
    }
  }
}
