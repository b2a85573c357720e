package io.sandrift.server.iscsi;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Limits the number of connections or sessions, in total and for each client IP address, so that no
 * single address can take all slots. Thread-safe.
 *
 * <p>An address may hold seven times the number of slots that would remain free: seven eighths of
 * all slots if it is alone, and fewer with each other heavy user. This leaves slots for new
 * clients.
 */
final class AddressQuota {

  private static final int TIMES_LEFT = 7;

  private final int limit;
  private final Predicate<InetAddress> isShared;
  private final Map<InetAddress, Integer> counts = new HashMap<>();
  private int taken;

  /**
   * @param isShared whether many clients have that address, so that it may have any number
   */
  AddressQuota(int limit, Predicate<InetAddress> isShared) {
    this.limit = limit;
    this.isShared = isShared;
  }

  /** Whether there is a free slot for a client of that address. */
  synchronized boolean hasSlot(InetAddress address) {
    int left = limit - taken;
    return left > 0
        && (isShared.test(address) || counts.getOrDefault(address, 0) < TIMES_LEFT * left);
  }

  /** Takes a slot, if one is free. */
  synchronized boolean take(InetAddress address) {
    if (!hasSlot(address)) {
      return false;
    }
    taken++;
    counts.merge(address, 1, Integer::sum);
    return true;
  }

  /** Releases a slot. */
  synchronized void leave(InetAddress address) {
    taken--;
    counts.computeIfPresent(address, (client, count) -> count == 1 ? null : count - 1);
  }
}
