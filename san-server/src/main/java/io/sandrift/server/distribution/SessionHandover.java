package io.sandrift.server.distribution;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.ReservedLoad;
import io.sandrift.server.distribution.policy.MoveCheck;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Moves an iSCSI session from this server to another one, by making its initiator log in again.
 * Confined to the {@code distribution} thread.
 *
 * <pre>
 *   MARKED ──▶ reserve at the destination ──▶ tell all servers ──▶ ask for a logout (event 1)
 *      │             │ refused                                        │            │ deadline
 *      │             ▼                                                ▼            ▼
 *      └────────── failed ◀── came back elsewhere, or not at all ── waits ◀── drop (event 3)
 *                                                                     │
 *                                                                     └── arrived: done
 * </pre>
 *
 * <p>The session is served until its logout arrives. The client then logs in at its usual portal.
 * All servers know of the move, so any server that the client reaches sends it to the destination.
 */
final class SessionHandover {

  private static final Logger LOG = LoggerFactory.getLogger(SessionHandover.class);

  /** The maximum number of concurrent moves from this server. */
  private static final int MAX_MOVES = 16;

  /**
   * A move waits this many times as long for its reservation as a login does. No client waits for
   * it, because the session is served meanwhile.
   */
  private static final int RESERVE_TIMEOUT_FACTOR = 4;

  private static final Duration NOTIFICATION_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

  /** Delay before a failed move is retried automatically. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final DistributionEnvironment environment;
  private final PeerRpc rpc;
  private final Worker thread;
  private final DistributionLimits limits;
  private final AssignmentLog log;
  private final MoveGainRecorder gains;
  private final Clock clock;
  private final Map<String, Move> moves = new HashMap<>();
  private final Map<String, Instant> failures = BoundedMaps.map();

  /** Initiators that didn't come back from a requested logout, with the time of the failure. */
  private final Map<String, Instant> lostAfterLogout = BoundedMaps.map();

  private record Move(
      Session session,
      ServerId to,
      String volume,
      String service,
      DistributionMessages.Order order,
      Optional<MoveCheck> check,
      CompletableFuture<DistributionMessages.Moved> outcome) {}

  SessionHandover(
      DistributionEnvironment environment,
      PeerRpc rpc,
      Worker thread,
      DistributionLimits limits,
      AssignmentLog log,
      Clock clock) {
    this.environment = environment;
    this.rpc = rpc;
    this.thread = thread;
    this.limits = limits;
    this.log = log;
    this.gains = new MoveGainRecorder(environment, log, thread, clock);
    this.clock = clock;
  }

  /** The longest that a move takes. */
  Duration maxDuration() {
    return reserveTimeout().plus(NOTIFICATION_TIMEOUT).plus(limits.logout()).plus(limits.arrival());
  }

  private Duration reserveTimeout() {
    return limits.reservation().multipliedBy(RESERVE_TIMEOUT_FACTOR);
  }

  /** Where a session is being moved to, or null. */
  @Nullable ServerId destination(String session) {
    Move move = moves.get(session);
    return move == null ? null : move.to();
  }

  /** Whether another move may begin. */
  boolean canBeginMove() {
    return moves.size() < MAX_MOVES;
  }

  /** Whether the session may be moved: it isn't moving now, and no move of it has just failed. */
  boolean mayTry(String session) {
    Instant failed = failures.get(session);
    return !moves.containsKey(session)
        && (failed == null || failed.plus(RETRY_DELAY).isBefore(clock.instant()));
  }

  /**
   * Moves a session.
   *
   * @param expected the pressure that the session will add at the destination
   * @return completes when the session has arrived, or with the reason why it hasn't; never fails
   */
  CompletableFuture<DistributionMessages.Moved> begin(
      Session session,
      String volume,
      String service,
      DistributionMessages.Order order,
      double expected) {
    String id = session.identity().id();
    ServerId to = new ServerId(order.to());
    Move before = moves.get(id);
    if (before != null) {
      return refused(id, "it is on its way to " + before.to() + " already");
    }
    if (to.equals(environment.self())) {
      return refused(id, "it is at " + to + " already");
    }
    Optional<DistributionMessages.Moved> shutOut = refusedLogin(session, to);
    if (shutOut.isPresent()) {
      return CompletableFuture.completedFuture(shutOut.get());
    }
    if (!canBeginMove()) {
      return refused(id, moves.size() + " moves are in progress; try again");
    }
    Optional<MoveCheck> check =
        MoveCheck.begin(id, environment.self(), to, environment.load(), clock.instant());
    Move move = new Move(session, to, volume, service, order, check, new CompletableFuture<>());
    moves.put(id, move);
    logEvent(move).log("session {} is to move to {}: {}", id, to, order.reason());
    Assignment decision = entry(move, Assignment.Kind.MOVE, order.reason());
    long valid = limits.logout().plus(limits.arrival()).toMillis();
    environment.expect(new ReservedLoad(id, to, expected, clock.instant().plusMillis(valid)));
    rpc.ask(
            to,
            DistributionMessages.RESERVE,
            new DistributionMessages.Reservation(
                sessionRef(session, order.tracing()), valid, expected, 0, decision),
            reserveTimeout())
        .exceptionally(
            failure -> new DistributionMessages.Done(false, String.valueOf(failure.getMessage())))
        .thenAcceptAsync(
            place -> {
              if (place.ok()) {
                announce(move, valid);
              } else {
                end(move, conflict(id, place.detail()));
              }
            },
            thread)
        .exceptionally(FaultHandler::endOfChain);
    return move.outcome();
  }

  private void announce(Move move, long valid) {
    DistributionMessages.Moving notification =
        new DistributionMessages.Moving(
            sessionRef(move.session(), move.order().tracing()),
            environment.self().value(),
            move.to().value(),
            valid);
    rpc.askAll(
            environment.members(), DistributionMessages.MOVING, notification, NOTIFICATION_TIMEOUT)
        // The access list may have changed since the move began.
        .thenRunAsync(
            () ->
                refusedLogin(move.session(), move.to())
                    .ifPresentOrElse(refusal -> end(move, refusal), () -> askForLogout(move)),
            thread)
        .exceptionally(FaultHandler::endOfChain);
  }

  /** Makes a session log in again at any server, unless one of them would refuse that. */
  void askForLogout(Session session) {
    if (session.loginRefusal().isEmpty()
        && environment.loginsElsewhere(session.identity()).refusalByAny().isEmpty()) {
      endForLogin(session);
    }
  }

  /**
   * Makes a session log in again, by the method that its initiator tolerates. The session is
   * dropped at the deadline.
   */
  private void endForLogin(Session session) {
    if (MoveMethod.forSession(session.identity(), lostAfterLogout.keySet()) == MoveMethod.DROP) {
      session.dropWithNotice("it is to log in again");
      return;
    }
    session.requestLogout(limits.logout());
    thread.after(
        limits.logout(),
        () -> {
          if (!session.whenEnded().isDone()) {
            LOG.info("Dropping session {}: it did not log out in time", session.identity().id());
            session.dropWithNotice("it was asked to log out, and did not in time");
          }
        });
  }

  private void askForLogout(Move move) {
    Session session = move.session();
    logEvent(move).log("session {} is asked to log in again", session.identity().id());
    endForLogin(session);
    move.check().ifPresent(check -> watchSamples(move, check));
    thread.after(
        limits.logout().plus(limits.arrival()),
        () -> {
          if (moves.containsValue(move)) {
            lostAfterLogout.put(session.identity().initiatorName(), clock.instant());
          }
          end(
              move,
              DistributionMessages.Moved.not(
                  TransferException.Reason.FAILED,
                  "session "
                      + session.identity().id()
                      + " was asked to leave, and did not arrive at "
                      + move.to()
                      + " within "
                      + limits.logout().plus(limits.arrival()).toSeconds()
                      + " s"));
        });
  }

  /**
   * Ends a move whose session shows up in another server's sample. A busy server may have missed
   * the announcement of the move, and then doesn't report the arrival. Without this, a later login
   * at the destination would count as the move's success.
   */
  private void watchSamples(Move move, MoveCheck check) {
    if (moves.containsValue(move)) {
      check
          .foundElsewhere(environment.load())
          .ifPresentOrElse(
              server -> arrived(move.session().identity().id(), server),
              () -> thread.after(SAMPLE_INTERVAL, () -> watchSamples(move, check)));
    }
  }

  /** Handles a session's arrival on any server. It may be a session that this server is moving. */
  void arrived(String session, ServerId at) {
    Move move = moves.get(session);
    if (move == null) {
      return;
    }
    end(
        move,
        at.equals(move.to())
            ? DistributionMessages.Moved.OK
            : DistributionMessages.Moved.not(
                TransferException.Reason.FAILED,
                "session " + session + " arrived at " + at + " instead"));
  }

  private void end(Move move, DistributionMessages.Moved outcome) {
    String id = move.session().identity().id();
    if (!moves.remove(id, move)) {
      return;
    }
    if (outcome.ok()) {
      logEvent(move).log("session {} has arrived at {}", id, move.to());
      Assignment made = entry(move, Assignment.Kind.MOVE, move.order().reason());
      log.add(made);
      move.check().ifPresent(check -> gains.follow(made, check));
    } else {
      failures.put(id, clock.instant());
      environment.cancelExpected(id);
      log.add(
          entry(
              move,
              Assignment.Kind.MOVE_FAILED,
              outcome.detail() + "; wanted because: " + move.order().reason()));
      logEvent(move).log("session {} was not moved to {}: {}", id, move.to(), outcome.detail());
    }
    move.outcome().complete(outcome);
  }

  private Assignment entry(Move move, Assignment.Kind kind, String reason) {
    SessionIdentity identity = move.session().identity();
    return new Assignment(
        clock.millis(),
        kind,
        identity.id(),
        identity.initiatorName(),
        move.volume(),
        move.service(),
        environment.self().value(),
        move.to().value(),
        move.order().policy(),
        environment.self().value(),
        reason,
        move.order().numbers(),
        move.order().trace());
  }

  private static LoggingEventBuilder logEvent(Move move) {
    return move.order().tracing().on(LOG.atInfo());
  }

  static DistributionMessages.SessionRef sessionRef(Session session, Trace trace) {
    SessionIdentity identity = session.identity();
    return new DistributionMessages.SessionRef(
            identity.id(),
            identity.initiatorName(),
            identity.isid().toString(),
            String.valueOf(identity.targetName()),
            trace.toString())
        .at(session.clientAddress());
  }

  /** The answer for a session that stays where it is. */
  static DistributionMessages.Moved conflict(String session, String why) {
    return DistributionMessages.Moved.not(
        TransferException.Reason.CONFLICT, session + " can't be moved: " + why);
  }

  /** The answer for a session whose host couldn't log in again; empty if it could. */
  private Optional<DistributionMessages.Moved> refusedLogin(Session session, ServerId to) {
    String id = session.identity().id();
    return session
        .loginRefusal()
        .or(() -> environment.loginsElsewhere(session.identity()).refusalByAll(List.of(to)))
        .map(why -> conflict(id, UnmovableSessions.explanation(id, why)));
  }

  private static CompletableFuture<DistributionMessages.Moved> refused(String session, String why) {
    return CompletableFuture.completedFuture(conflict(session, why));
  }
}
