package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.server.monitoring.alert.Alert;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * The alerts that opened and ended at about the same time.
 *
 * @param id stays the same when the message is sent again, also by another server
 * @param delivered a delivered message keeps no alerts
 */
public record Message(
    String id, long atMillis, List<Alert> opened, List<Alert> ended, boolean delivered) {

  /** What {@code notify test} sends. It is the only message without alerts. */
  public static Message test(Instant now) {
    return new Message(
        UUID.randomUUID().toString(), now.toEpochMilli(), List.of(), List.of(), false);
  }

  Message asDelivered() {
    return new Message(id, atMillis, List.of(), List.of(), true);
  }
}
