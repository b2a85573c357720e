package io.sandrift.server.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.RunningClock;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.server.net.peer.TimeoutStretch;
import java.time.Duration;

/**
 * Tells when a latency or speed measurement is unreliable, because it would reflect a lack of
 * processor time or a long process pause instead of a disk or a link. Short stalls don't make a
 * measurement unreliable. No other rule deals with a server that has them, so the data planner,
 * which places replicas, must see that server as slow and avoid it. Thread-safe.
 */
public interface MeasurementInterference {
  /** The other servers' mean delays need about this long to forget a pause. */
  Duration AFTER_PAUSE = Duration.ofSeconds(15);

  /** Whether readings that this server now takes of a server, or of itself, are unreliable. */
  boolean affect(ServerId server);

  static MeasurementInterference ofThisProcess(TimeoutStretch stretch) {
    return server ->
        StretchLevels.isLagging(stretch.of(server))
            || RunningClock.SYSTEM.hasPausedWithin(AFTER_PAUSE);
  }
}
