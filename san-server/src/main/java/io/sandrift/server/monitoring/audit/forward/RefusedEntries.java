package io.sandrift.server.monitoring.audit.forward;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import io.sandrift.server.monitoring.notify.transport.DeliveryException.Suspect;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets a batch past a receiver that refuses some of its entries, which would otherwise hold up all
 * later ones. It halves the batch until it has found such an entry, then sends that shortened, or
 * else skips it.
 *
 * <p>A receiver that is down, or set up wrongly, may refuse everything with the same answer. So an
 * entry is shortened or skipped only while the receiver takes a test.
 *
 * @param isPersistent whether so many attempts have failed that even an unexplained failure may be
 *     due to an entry
 */
record RefusedEntries(
    String channel, ChannelDestination.Transport transport, boolean isPersistent) {
  private static final Logger LOG = LoggerFactory.getLogger(RefusedEntries.class);

  /**
   * Delivers entries whose sending has just failed.
   *
   * @return the number of entries that were skipped
   * @throws DeliveryException if the receiver is at fault; it may have got some of the entries
   */
  long deliver(List<JsonNode> entries, DeliveryException failure) throws DeliveryException {
    requireRefusal(failure);
    if (entries.size() == 1) {
      return deliverOne(entries.get(0)) ? 0 : 1;
    }
    long skipped = 0;
    int middle = entries.size() / 2;
    for (List<JsonNode> half :
        List.of(entries.subList(0, middle), entries.subList(middle, entries.size()))) {
      try {
        transport.send(half, List::of);
      } catch (DeliveryException e) {
        skipped += deliver(half, e);
      }
    }
    return skipped;
  }

  private boolean deliverOne(JsonNode entry) throws DeliveryException {
    transport.test();
    // The receiver may have returned just before the test.
    if (isTaken(entry)) {
      return true;
    }
    String name = entry.path("sequence").asText() + " of " + entry.path("series").asText();
    if (isTaken(AuditJson.shortened(entry))) {
      LOG.warn("Channel {} refuses the audit entry {}, and got it shortened", channel, name);
      return true;
    }
    // Or it may have failed just after the test.
    transport.test();
    LOG.error("Channel {} refuses the audit entry {} even shortened; it is skipped", channel, name);
    return false;
  }

  private boolean isTaken(JsonNode entry) throws DeliveryException {
    try {
      transport.send(List.of(entry), List::of);
      return true;
    } catch (DeliveryException e) {
      requireRefusal(e);
      return false;
    }
  }

  private void requireRefusal(DeliveryException failure) throws DeliveryException {
    if (failure.suspect() == Suspect.RECEIVER
        || (failure.suspect() == Suspect.EITHER && !isPersistent)) {
      throw failure;
    }
  }
}
