package io.sandrift.server.distribution.policy;

import java.time.Duration;
import java.time.Instant;

/**
 * A token bucket that limits the rate at which session moves begin. It holds at most two seconds'
 * worth of tokens.
 */
final class MoveBudget {

  private static final double SAVED_SECONDS = 2;

  private double tokens;
  private Instant filledAt = Instant.EPOCH;

  /** Refills the budget for the time up to now, at a rate per second. */
  void fill(double rate, Instant now) {
    double most = Math.max(1, rate * SAVED_SECONDS);
    double seconds =
        filledAt.equals(Instant.EPOCH)
            ? 1
            : Math.max(0, Duration.between(filledAt, now).toMillis() / 1000.0);
    tokens = Math.min(most, tokens + rate * seconds);
    filledAt = now;
  }

  /** Takes the budget for one move, if enough is left. */
  boolean take() {
    if (tokens < 1) {
      return false;
    }
    tokens--;
    return true;
  }

  /** How many moves may begin now. */
  int available() {
    return (int) tokens;
  }

  boolean isEmpty() {
    return tokens < 1;
  }
}
