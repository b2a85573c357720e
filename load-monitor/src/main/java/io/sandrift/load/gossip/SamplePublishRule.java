package io.sandrift.load.gossip;

import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.sample.Sample;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a server publishes its load sample: when it differs enough from the last published
 * sample and the minimum interval has passed, and always at the heartbeat. Confined to the thread
 * of its load monitor.
 */
public final class SamplePublishRule {

  /**
   * The smallest changes of pressure that are worth publishing: absolute, and relative to the
   * previous value.
   */
  private static final double ABSOLUTE = 0.05;

  private static final double RELATIVE = 0.1;

  /**
   * Tolerance for window timing: a window that ends within this margin before the heartbeat is the
   * last one on time.
   */
  private static final Duration LEEWAY = Duration.ofMillis(250);

  private @Nullable Instant lastAt;
  private double lastPressure;
  private int lastSessions;

  /** Whether to write the sample now. If so, the rule records the sample as written. */
  public boolean isDue(Sample sample, Pressure pressure, GossipPace pace, Instant now) {
    if (lastAt != null) {
      Duration since = Duration.between(lastAt, now);
      // A clock that was set back must not silence the monitor.
      boolean isTooSoon = !since.isNegative() && since.compareTo(pace.shortest()) < 0;
      boolean isLate = since.isNegative() || since.plus(LEEWAY).compareTo(pace.heartbeat()) >= 0;
      if (isTooSoon || !(isLate || differs(sample, pressure))) {
        return false;
      }
    }
    lastAt = now;
    lastPressure = pressure.value();
    lastSessions = sample.sessions();
    return true;
  }

  private boolean differs(Sample sample, Pressure pressure) {
    double change = Math.abs(pressure.value() - lastPressure);
    return sample.sessions() != lastSessions
        || change > Math.max(ABSOLUTE, RELATIVE * lastPressure);
  }
}
