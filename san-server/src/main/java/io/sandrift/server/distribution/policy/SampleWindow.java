package io.sandrift.server.distribution.policy;

import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.ServerLoad;
import java.time.Duration;
import java.time.Instant;

/**
 * The time interval in which a server's last load sample was measured, by this server's clock.
 *
 * @param from the window's beginning
 * @param to the window's end
 */
record SampleWindow(Instant from, Instant to) {

  /** Maximum gossip delay; a larger difference is clock skew. */
  private static final Duration MAX_GOSSIP_DELAY = Duration.ofSeconds(30);

  private static final SampleWindow NEVER = new SampleWindow(Instant.EPOCH, Instant.EPOCH);

  static SampleWindow of(ServerLoad load) {
    Sample sample = load.sample();
    if (sample == null) {
      return NEVER;
    }
    Duration gossipDelay = Duration.between(sample.takenAt(), load.heardAt());
    if (gossipDelay.isNegative() || gossipDelay.compareTo(MAX_GOSSIP_DELAY) > 0) {
      gossipDelay = Duration.ZERO;
    }
    Instant to = load.heardAt().minus(gossipDelay);
    return new SampleWindow(to.minus(sample.window()), to);
  }

  /** The fraction of a load change at {@code moment} that the sample doesn't show: 0 to 1. */
  double missing(Instant moment) {
    if (!moment.isBefore(to)) {
      return 1;
    }
    if (!moment.isAfter(from)) {
      return 0;
    }
    return (double) Duration.between(from, moment).toNanos() / Duration.between(from, to).toNanos();
  }
}
