package io.sandrift.server.mirroring.state;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How long a site keeps recovery points, and volumes that have left the mirror. The other site has
 * no say in it.
 *
 * <p>Their ages count only the time in which the standby follows the other site: each round adds
 * the time since the round before, up to a limit. So neither a dead link nor a jump of the clock
 * makes them expire.
 *
 * @param countedAt when the last round ended; null before the first in this role
 */
public record Retention(long keepSeconds, @Nullable Instant countedAt) {

  public static final Retention DEFAULT = new Retention(Duration.ofDays(1).toSeconds(), null);

  private static final Duration MIN_KEEP = Duration.ofHours(1);
  private static final Duration MAX_KEEP = Duration.ofDays(60);

  /** A longer delay of a round is an outage. */
  private static final Duration MAX_DELAY = Duration.ofHours(1);

  public Duration keep() {
    return Duration.ofSeconds(keepSeconds);
  }

  public Retention keeping(long seconds) {
    if (seconds < MIN_KEEP.toSeconds() || seconds > MAX_KEEP.toSeconds()) {
      throw MirrorException.invalid(
          "recovery points can't be kept for %d s; choose a time from 1 h to 60 days", seconds);
    }
    return new Retention(seconds, countedAt);
  }

  /** The time that a round adds to the ages, if it ends now. */
  Duration followedUntil(Instant now, Duration interval) {
    Duration passed = sinceLastRound(now);
    Duration limit = interval.plus(MAX_DELAY);
    return passed.compareTo(limit) < 0 ? passed : limit;
  }

  boolean hadOutageUntil(Instant now) {
    return sinceLastRound(now).compareTo(MAX_DELAY) >= 0;
  }

  private Duration sinceLastRound(Instant now) {
    return countedAt == null || now.isBefore(countedAt)
        ? Duration.ZERO
        : Duration.between(countedAt, now);
  }

  Retention counted(@Nullable Instant now) {
    return new Retention(keepSeconds, now);
  }
}
