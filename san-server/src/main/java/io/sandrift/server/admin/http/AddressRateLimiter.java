package io.sandrift.server.admin.http;

import io.sandrift.server.distribution.BoundedMaps;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;

/**
 * Counts events, such as wrong tokens, for each source address of the admin API. After too many
 * within {@link #WINDOW}, the address is blocked until the window ends. If there are too many
 * addresses, the oldest is forgotten. Safe for all threads.
 */
public final class AddressRateLimiter {

  static final Duration WINDOW = Duration.ofMinutes(1);
  private static final int MAX_ADDRESSES = 1024;

  private record Tries(Instant since, int count) {}

  private final int maxEvents;
  private final InstantSource clock;

  /** Guarded by this. */
  private final Map<String, Tries> tries = BoundedMaps.map(MAX_ADDRESSES);

  public AddressRateLimiter(int maxEvents, InstantSource clock) {
    this.maxEvents = maxEvents;
    this.clock = clock;
  }

  /**
   * Counts an event, unless the address is blocked.
   *
   * @return how long the address stays blocked; zero if it isn't blocked
   */
  public synchronized Duration tryCount(String address) {
    Tries now = current(address);
    if (now.count() >= maxEvents) {
      return Duration.between(clock.instant(), now.since().plus(WINDOW));
    }
    tries.put(address, new Tries(now.since(), now.count() + 1));
    return Duration.ZERO;
  }

  private Tries current(String address) {
    Tries found = tries.get(address);
    Instant now = clock.instant();
    if (found == null || !now.isBefore(found.since().plus(WINDOW))) {
      tries.remove(address);
      return new Tries(now, 0);
    }
    return found;
  }
}
