package io.sandrift.server.monitoring.notify.policy;

import org.jspecify.annotations.Nullable;

/**
 * A message or a heartbeat that is due, together with its notification channel.
 *
 * @param message null for a heartbeat
 */
public record Delivery(Channel channel, @Nullable Message message) {

  /** Begins the error of a receiver that works, but won't take this message. */
  public static final String REFUSED = "the message was refused: ";
}
