package io.sandrift.server.admin.http;

import io.sandrift.server.distribution.BoundedMaps;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;

/**
 * Rate-limits failed logins to the admin API, by counting wrong tokens for each source address.
 * After {@link #MAX_FAILURES} within {@link #WINDOW}, the address is blocked until the window ends.
 * If there are too many addresses, the oldest is forgotten. Safe for all threads.
 */
final class FailedLoginLimiter {

  static final int MAX_FAILURES = 10;
  static final Duration WINDOW = Duration.ofMinutes(1);
  private static final int MAX_ADDRESSES = 1024;

  private record Tries(Instant since, int count) {}

  private final InstantSource clock;

  /** Guarded by this. */
  private final Map<String, Tries> tries = BoundedMaps.map(MAX_ADDRESSES);

  FailedLoginLimiter(InstantSource clock) {
    this.clock = clock;
  }

  synchronized void failed(String address) {
    Tries now = current(address);
    tries.put(address, new Tries(now.since(), now.count() + 1));
  }

  /** How long this address stays blocked; zero if it isn't blocked. */
  synchronized Duration blockedFor(String address) {
    Tries now = current(address);
    return now.count() < MAX_FAILURES
        ? Duration.ZERO
        : Duration.between(clock.instant(), now.since().plus(WINDOW));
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
