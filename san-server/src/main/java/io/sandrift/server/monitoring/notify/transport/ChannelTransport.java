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
import java.util.UUID;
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
      forward(channel, List.of(AuditMessages.test(channel, at, sender)), secret);
    } else {
      new Webhook(secret).call(channel, delivery.message(), this);
    }
  }

  /** Sends entries of this server's audit log, and returns once the receiver has them all. */
  public void forward(Channel channel, List<JsonNode> entries, String secret)
      throws DeliveryException {
    if (channel.kind() == Channel.Kind.SYSLOG) {
      new Syslog(channel.destination())
          .send(AuditMessages.syslog(channel, entries, sender), channel.authority(), timeout);
    } else {
      byte[] body = AuditMessages.webhook(channel, entries, sender);
      new Webhook(secret).call(channel, UUID.nameUUIDFromBytes(body).toString(), body, this);
    }
  }
}
