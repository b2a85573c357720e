package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Sends one notification or heartbeat by mail or HTTP, depending on the kind of channel.
 *
 * @param dashboard the sender's URL, without a path
 * @param timeout for connecting, and for each answer
 */
public record ChannelTransport(ServerId sender, Supplier<String> dashboard, Duration timeout) {

  /**
   * @param secret the channel's URL or password
   */
  public void deliver(Delivery delivery, String secret) throws DeliveryException {
    Channel channel = delivery.channel();
    if (channel.kind() == Channel.Kind.MAIL) {
      Mail.send(channel, secret, Objects.requireNonNull(delivery.message()), this);
    } else {
      new Webhook(secret).call(channel, delivery.message(), this);
    }
  }
}
