package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers recent session moves, in order to rule out moves that would repeat a mistake or
 * oscillate. A moved session stays for a while. After a move that hurt, its session avoids that
 * destination for a day. No other session is then moved between the same two servers in that
 * direction, for a time that doubles with each further harmful move.
 *
 * <p>Servers often start one after another, and the first then gets too many sessions. So a session
 * may move again early, to a server that wasn't available for its first move. It may do so only
 * once, and never back, so servers that come and go can't make it circle.
 */
final class MoveHistory {

  /** How long a session isn't moved again after a failed move. */
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** A session may leave an impaired server this soon after it was moved there. */
  private static final Duration ESCAPE = Duration.ofSeconds(15);

  /** A session may move on to a new server after the residence divided by this. */
  private static final int EARLY = 8;

  private static final Duration AVOIDED = Duration.ofDays(1);
  private static final int MAX_DOUBLINGS = 6;

  /**
   * @param onward null if the session may not move on early
   */
  private record Stay(Instant until, Instant ifImpaired, @Nullable EarlyMove onward) {}

  private record EarlyMove(Instant earliest, Instant decidedAt, ServerId origin) {

    boolean allows(LoadEstimate to, Instant now) {
      return !now.isBefore(earliest)
          && to.availableSince().isAfter(decidedAt)
          && !to.load().server().equals(origin);
    }
  }

  private record Placement(String session, ServerId server) {}

  private record ServerPair(ServerId from, ServerId to) {}

  private record Backoff(Instant until, int doublings) {}

  private record Checked(ServerPair way, MoveCheck check, @Nullable EarlyMove onward) {}

  private final AdaptiveRules rules;
  private final Map<String, Stay> stays = new HashMap<>();
  private final Map<String, Checked> checks = new HashMap<>();
  private final Map<Placement, Instant> avoided = new HashMap<>();
  private final Map<ServerPair, Backoff> closed = new HashMap<>();

  MoveHistory(AdaptiveRules rules) {
    this.rules = rules;
  }

  /** Begins to check a move that has just been decided. */
  void decided(SessionMove move, SessionLoad before, Instant now) {
    EarlyMove onward =
        stay(move.session(), now) == null
            ? new EarlyMove(now.plus(rules.residence().dividedBy(EARLY)), now, move.from())
            : null;
    checks.put(
        move.session(),
        new Checked(
            new ServerPair(move.from(), move.to()), new MoveCheck(before, move.to(), now), onward));
  }

  /** Takes note of a move, which may also be an administrator's. */
  void succeeded(SessionMove move, Instant now) {
    Checked decided = checks.get(move.session());
    EarlyMove onward =
        decided != null && decided.way().equals(new ServerPair(move.from(), move.to()))
            ? decided.onward()
            : null;
    keep(move.session(), new Stay(now.plus(rules.residence()), now.plus(ESCAPE), onward), now);
  }

  void failed(String session, Instant now) {
    checks.remove(session);
    keep(session, new Stay(now.plus(RETRY), now.plus(RETRY), null), now);
  }

  private void keep(String session, Stay stay, Instant now) {
    // Entries expire here, because a server that isn't the master never calls observe.
    stays.values().removeIf(each -> !now.isBefore(each.until()));
    stays.put(session, stay);
  }

  /** Evaluates the moves whose gain is known with this view of the load. */
  void observe(SystemLoad load, Instant now) {
    avoided.values().removeIf(until -> !now.isBefore(until));
    closed.values().removeIf(closure -> !now.isBefore(closure.until().plus(AVOIDED)));
    checks
        .entrySet()
        .removeIf(
            each -> {
              Optional<MoveGain> gain = each.getValue().check().observe(load);
              gain.ifPresent(
                  known -> recordOutcome(each.getKey(), each.getValue().way(), known, now));
              return gain.isPresent() || each.getValue().check().isOverdue(now);
            });
  }

  private void recordOutcome(String session, ServerPair way, MoveGain gain, Instant now) {
    Backoff last = closed.get(way);
    boolean isClosed = last != null && now.isBefore(last.until());
    if (gain.hasHurt()) {
      avoided.put(new Placement(session, way.to()), now.plus(AVOIDED));
      if (!isClosed) {
        int doublings = last == null ? 0 : Math.min(MAX_DOUBLINGS, last.doublings() + 1);
        Duration time = rules.hold().multipliedBy(2L << doublings);
        closed.put(way, new Backoff(now.plus(time), doublings));
      }
    } else if (!isClosed) {
      closed.remove(way);
    }
  }

  /** Whether the session must stay, but may soon move on to a new server. */
  boolean isSettling(String session, Instant now) {
    Stay stay = stay(session, now);
    return stay != null && stay.onward() != null && now.isBefore(stay.onward().earliest());
  }

  /** Whether no earlier move speaks against this one. */
  boolean allowsMove(String session, LoadEstimate from, LoadEstimate to, Instant now) {
    Stay stay = stay(session, now);
    boolean mayLeave =
        stay == null
            || (from.isImpaired() && !now.isBefore(stay.ifImpaired()))
            || (stay.onward() != null && stay.onward().allows(to, now));
    boolean isEscape = failsCommands(from) && !to.isImpaired();
    return mayLeave
        && (isEscape || !hasHurt(session, from.load().server(), to.load().server(), now));
  }

  /**
   * Whether a server fails commands. In that case even a move that once hurt is better than
   * staying.
   */
  private static boolean failsCommands(LoadEstimate server) {
    Impairment impairment = server.load().impairment();
    return impairment != null && impairment.cause() == Bottleneck.ERRORS;
  }

  private @Nullable Stay stay(String session, Instant now) {
    Stay stay = stays.get(session);
    return stay != null && now.isBefore(stay.until()) ? stay : null;
  }

  private boolean hasHurt(String session, ServerId from, ServerId to, Instant now) {
    Backoff closure = closed.isEmpty() ? null : closed.get(new ServerPair(from, to));
    return (closure != null && now.isBefore(closure.until()))
        || (!avoided.isEmpty() && avoided.containsKey(new Placement(session, to)));
  }
}
