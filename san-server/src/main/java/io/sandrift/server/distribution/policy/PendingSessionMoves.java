package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks requested session moves that the servers' load samples don't fully show yet. Their
 * expected effect is added to the measured load, so that the same imbalance doesn't cause a second
 * move.
 */
final class PendingSessionMoves {

  /** Moves expire this long after they began. */
  static final Duration EXPIRY = Duration.ofSeconds(60);

  private static final class PendingMove {
    private final SessionMove move;
    private final double leaving;
    private final double arriving;
    private final Instant began;
    private @Nullable Instant ended;

    PendingMove(SessionMove move, double leaving, double arriving, Instant began) {
      this.move = move;
      this.leaving = leaving;
      this.arriving = arriving;
      this.began = began;
    }
  }

  /** The expected effect of a move that failed. */
  record Failed(double leaving, double arriving) {}

  private final List<PendingMove> moves = new ArrayList<>();
  private final Set<String> sessions = new HashSet<>();
  private final Map<ServerId, Double> changes = new HashMap<>();
  private final Map<ServerId, Double> arrivals = new HashMap<>();

  void begin(SessionMove move, double leaving, double arriving, Instant now) {
    moves.add(new PendingMove(move, leaving, arriving, now));
    sessions.add(move.session());
    changes.merge(move.from(), -leaving, Double::sum);
    changes.merge(move.to(), arriving, Double::sum);
    arrivals.merge(move.to(), arriving, Double::sum);
  }

  void succeeded(String session, Instant now) {
    for (PendingMove each : moves) {
      if (each.move.session().equals(session) && each.ended == null) {
        each.ended = now;
      }
    }
  }

  /** Removes a failed move; null if the move was unknown. */
  @Nullable Failed failed(String session) {
    Iterator<PendingMove> all = moves.iterator();
    while (all.hasNext()) {
      PendingMove each = all.next();
      if (each.move.session().equals(session) && each.ended == null) {
        all.remove();
        sessions.remove(session);
        return new Failed(each.leaving, each.arriving);
      }
    }
    return null;
  }

  boolean contains(String session) {
    return sessions.contains(session);
  }

  /** How many moves haven't ended yet. */
  int unfinished() {
    int count = 0;
    for (PendingMove each : moves) {
      count += each.ended == null ? 1 : 0;
    }
    return count;
  }

  /**
   * Compares the moves with the servers' sample windows, and forgets moves that the samples already
   * show.
   */
  void compare(Map<ServerId, SampleWindow> measured, Instant now) {
    changes.clear();
    arrivals.clear();
    sessions.clear();
    moves.removeIf(
        each -> {
          double there = missing(each, measured.get(each.move.from()));
          double here = missing(each, measured.get(each.move.to()));
          if (now.isAfter(each.began.plus(EXPIRY)) || (there == 0 && here == 0)) {
            return true;
          }
          sessions.add(each.move.session());
          changes.merge(each.move.from(), -there * each.leaving, Double::sum);
          changes.merge(each.move.to(), here * each.arriving, Double::sum);
          arrivals.merge(each.move.to(), here * each.arriving, Double::sum);
          return false;
        });
  }

  /** The correction to a server's measured pressure; negative for load that leaves. */
  double change(ServerId server) {
    return changes.getOrDefault(server, 0.0);
  }

  /** The part of that correction that is due to arriving sessions. */
  double arriving(ServerId server) {
    return arrivals.getOrDefault(server, 0.0);
  }

  private static double missing(PendingMove move, @Nullable SampleWindow measured) {
    Instant ended = move.ended;
    if (measured == null) {
      return 0; // The server is no longer evaluated.
    }
    return ended == null ? 1 : measured.missing(ended);
  }
}
