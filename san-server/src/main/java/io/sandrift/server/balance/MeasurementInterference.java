package io.sandrift.server.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.RunningClock;
import io.sandrift.server.net.peer.TimeoutStretch;

/**
 * Tells when a latency or speed measurement is unreliable, because it would reflect a lack of
 * processor time or a long process pause instead of a disk or a link. Short stalls don't make a
 * measurement unreliable. No other rule deals with a server that has them, so the data planner,
 * which places replicas, must see that server as slow and avoid it. Thread-safe.
 */
public interface MeasurementInterference {
  /** Whether readings that this server now takes of a server, or of itself, are unreliable. */
  boolean affect(ServerId server);

  static MeasurementInterference ofThisProcess(TimeoutStretch stretch) {
    return server -> RunningClock.SYSTEM.mayExplainDelay(stretch.of(server));
  }
}
