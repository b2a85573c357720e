package io.sandrift.server.monitoring.notify;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.transport.ChannelTransport;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import io.sandrift.volume.http.HttpSenders;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers notifications to their channels in parallel, and encrypts and decrypts the channels'
 * secrets. Safe for all threads.
 */
public final class ChannelSender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelSender.class);
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(45);

  /** The most channels of a cluster. Each has a thread, so that a slow one delays no other. */
  public static final int MAX_CHANNELS = 16;

  private final ChannelTransport courier;
  private final SecretCipher cipher;
  private final Duration deliveryTimeout;
  private final Worker threads = new Worker("notify-send", MAX_CHANNELS);

  /** The ids of the channels that have a delivery of audit entries in flight. */
  private final Set<String> forwarding = ConcurrentHashMap.newKeySet();

  public ChannelSender(ServerId self, Supplier<String> dashboard, byte[] clusterSecret) {
    this(self, dashboard, clusterSecret, DELIVERY_TIMEOUT);
  }

  ChannelSender(
      ServerId self, Supplier<String> dashboard, byte[] clusterSecret, Duration deliveryTimeout) {
    this.deliveryTimeout = deliveryTimeout;
    this.courier =
        new ChannelTransport(
            self, dashboard, STEP_TIMEOUT, new HttpSenders(STEP_TIMEOUT, System.getenv()));
    this.cipher = new SecretCipher(clusterSecret);
  }

  public String seal(String channel, String secret) {
    return secret.isEmpty() ? "" : cipher.seal(secret, purpose(channel));
  }

  /** The channel's URL or password; empty if it was sealed with another cluster secret. */
  public Optional<String> secretOf(Channel channel) {
    try {
      return Optional.of(
          channel.sealedSecret().isEmpty()
              ? ""
              : cipher.open(channel.sealedSecret(), purpose(channel.name())));
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  private static String purpose(String channel) {
    return "channel " + channel;
  }

  /** Sends all at once, and waits. Returns an error for each, which is empty for a success. */
  public List<String> deliver(List<Delivery> deliveries) {
    List<CompletableFuture<String>> outcomes =
        deliveries.stream()
            .map(
                delivery ->
                    threads
                        .submit(() -> deliver(delivery))
                        .orTimeout(deliveryTimeout.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(ChannelSender::unfinished))
            .toList();
    return outcomes.stream().map(CompletableFuture::join).toList();
  }

  private String deliver(Delivery delivery) {
    Channel channel = delivery.channel();
    try {
      courier.deliver(delivery, requireSecret(channel));
      if (delivery.message() != null) {
        LOG.info("Sent message {} to channel {}", delivery.message().id(), channel.name());
      }
      return "";
    } catch (DeliveryException e) {
      LOG.warn("Channel {} was not reached: {}", channel.name(), e.getMessage());
      return String.valueOf(e.getMessage());
    }
  }

  /** Sends the entries of {@code notify test} to a channel of the audit log. */
  public void forwardTest(Channel channel, Instant now) throws DeliveryException {
    forward(channel, courier.testEntries(channel, now), List::of);
  }

  /**
   * Sends audit entries, and returns once the receiver has them. A delivery by HTTP that takes too
   * long is abandoned. The channel's next ones then fail until it has ended, so that it blocks only
   * one thread.
   *
   * @param later see {@link ChannelTransport#forward}; called on the caller's thread
   */
  public void forward(Channel channel, List<JsonNode> entries, Supplier<List<JsonNode>> later)
      throws DeliveryException {
    String secret = requireSecret(channel);
    if (channel.kind() == Channel.Kind.SYSLOG) {
      courier.forward(channel, entries, later, secret);
      return;
    }
    DeliveryException timedOut =
        new DeliveryException(
            channel.destination() + " doesn't answer in time; check that service");
    if (!forwarding.add(channel.id())) {
      throw timedOut;
    }
    Optional<DeliveryException> failure =
        threads
            .submit(() -> post(channel, entries, secret))
            .completeOnTimeout(
                Optional.of(timedOut), deliveryTimeout.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(cause -> Optional.of(new DeliveryException(unfinished(cause))))
            .join();
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private Optional<DeliveryException> post(Channel channel, List<JsonNode> entries, String secret) {
    try {
      courier.forward(channel, entries, List::of, secret);
      return Optional.empty();
    } catch (DeliveryException e) {
      return Optional.of(e);
    } finally {
      forwarding.remove(channel.id());
    }
  }

  /** An unforeseen exception's text may quote the URL. */
  private static String unfinished(Throwable failure) {
    return "the delivery did not finish (" + failure.getClass().getSimpleName() + ")";
  }

  private String requireSecret(Channel channel) throws DeliveryException {
    return secretOf(channel)
        .orElseThrow(
            () ->
                new DeliveryException(
                    "its secret was stored under another cluster secret; remove the channel, and add it again"));
  }

  @Override
  public void close() {
    threads.close();
  }
}
