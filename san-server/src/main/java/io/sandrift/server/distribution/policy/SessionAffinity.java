package io.sandrift.server.distribution.policy;

import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.pressure.Pressure.Part;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.ServerLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides when a session should be served by its volume's home server, the primary of most of its
 * partitions. On any other server its commands are forwarded, so the home server still does work
 * for them. The servers in the host's zone are preferred in the same way. A session therefore
 * leaves a home server only if that is loaded, and the conditions for returning are stricter than
 * those for leaving. Not thread-safe.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
final class SessionAffinity {

  /** From this pressure on, a home server is loaded. */
  private static final double LOADED_PRESSURE = 0.5;

  /** A return may raise a home server's pressure to this, however idle the others are. */
  private static final double MAX_PRESSURE_AFTER_RETURN = 0.35;

  /** A session that does less gains nothing from a move. */
  private static final double MIN_OPERATIONS = 10;

  /**
   * A session that has returned waits this long before it returns again. Each further return
   * doubles the wait.
   */
  private static final Duration FIRST_PAUSE = Duration.ofMinutes(10);

  private static final Duration MEMORY = Duration.ofDays(1);

  /** A session's last return. The pause before the next doubles each time. */
  private record Return(Instant at, Duration pause) {}

  private final AdaptiveRules rules;
  private final Map<String, Return> returns = new HashMap<>();

  SessionAffinity(AdaptiveRules rules) {
    this.rules = rules;
  }

  /**
   * Whether a login goes to its home server. The load that its own host has caused there doesn't
   * count.
   *
   * @param predicted the home server's pressure, with the logins that are on their way
   * @param elsewhere the pressure of the server that would be chosen otherwise
   */
  static boolean admits(
      ServerLoad home, AllocationRequest request, double predicted, double elsewhere) {
    double pressure = predicted - ownLoad(home, request);
    return home.admits(request.service())
        && !request.refused().contains(home.server())
        && home.impairment() == null
        && pressure <= Math.max(LOADED_PRESSURE, elsewhere);
  }

  /** The part of a server's pressure that is over, or that a login's own host causes. */
  private static double ownLoad(ServerLoad home, AllocationRequest request) {
    Sample sample = home.sample();
    if (sample == null) {
      return 0;
    }
    Pressure pressure = home.pressure();
    if (sample.operationsPerSecond() == 0
        && sample.sessions() <= sample.clients().size()
        && sample.clients().stream().allMatch(session -> session.queue() < 1)) {
      // No session works there now. Queues, latency and unflushed data only fade slowly.
      return pressure.value()
          - Math.max(
              pressure.parts().getOrDefault(Part.CPU, 0.0),
              pressure.parts().getOrDefault(Part.PROCESSOR, 0.0));
    }
    double queue = 0;
    for (SessionLoad session : sample.clients()) {
      if (session.session().equals(request.session())
          || (session.client().equals(request.client())
              && home.server().equals(session.homeServer()))) {
        queue += session.queue();
      }
    }
    return Math.min(queue / Math.max(1, sample.knee()), pressure.value());
  }

  /** Whether a session stays at a server, although others have less pressure. */
  static boolean keeps(LoadEstimate server, SessionLoad session) {
    return server.load().server().equals(session.homeServer())
        && hasSpareCapacity(server, server.smoothedPressure());
  }

  /** Whether a server at this pressure is neither loaded nor impaired. */
  static boolean hasSpareCapacity(LoadEstimate server, double pressure) {
    return pressure < LOADED_PRESSURE && !server.isImpaired();
  }

  /**
   * Whether a session may return to its home server: that server's pressure would stay low, or no
   * other server is idle enough to make up for the cost of forwarding.
   *
   * @param home the home server's pressure
   * @param elsewhere the lowest pressure of any server, without the session
   */
  boolean mayReturn(
      SessionLoad session, double weight, double home, double elsewhere, Instant now) {
    Return last = returns.get(session.session());
    return session.operationsPerSecond() >= MIN_OPERATIONS
        && (last == null || !now.isBefore(last.at.plus(last.pause)))
        && (home + weight <= MAX_PRESSURE_AFTER_RETURN
            || home + weight <= elsewhere + weight * rules.withForwarding(0));
  }

  void noteReturn(String session, Instant now) {
    returns.values().removeIf(last -> now.isAfter(last.at.plus(MEMORY)));
    Return last = returns.get(session);
    returns.put(session, new Return(now, last == null ? FIRST_PAUSE : last.pause.multipliedBy(2)));
  }
}
