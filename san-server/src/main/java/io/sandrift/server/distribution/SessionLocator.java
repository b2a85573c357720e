package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This server's view of session locations, expected sessions and moves in progress. Confined to
 * distribution's thread.
 */
final class SessionLocator {

  private static final Duration LEFT_LIMIT = Duration.ofSeconds(1);

  private final PeerRpc rpc;
  private final Predicate<String> isServedHere;
  private final Clock clock;

  private final ExpiringMap<DistributionMessages.Reservation> reservations;
  private final ExpiringMap<DistributionMessages.Moving> onTheWay;
  private final Map<String, ServerId> servers = BoundedMaps.map();

  /**
   * @param isServedHere of a session's id
   */
  SessionLocator(PeerRpc rpc, Predicate<String> isServedHere, Clock clock) {
    this.rpc = rpc;
    this.isServedHere = isServedHere;
    this.clock = clock;
    this.reservations = new ExpiringMap<>(clock);
    this.onTheWay = new ExpiringMap<>(clock);
  }

  /** Keeps a place here. */
  void expect(DistributionMessages.Reservation reservation, Instant expires) {
    reservations.put(reservation.who().session(), client(reservation.who()), reservation, expires);
  }

  boolean isExpected(String session) {
    return reservations.contains(session);
  }

  /** Takes the place that was kept, and says by which decision; null when there was none. */
  @Nullable Assignment take(String session) {
    DistributionMessages.Reservation held = reservations.remove(session);
    return held == null ? null : held.decision();
  }

  /** A session is about to move. */
  void moving(DistributionMessages.Moving news) {
    onTheWay.put(
        news.who().session(),
        client(news.who()),
        news,
        clock.instant().plusMillis(news.validMillis()));
  }

  /** The same client, with the trace of the decision or the move that leads it here. */
  DistributionMessages.Who traced(DistributionMessages.Who who) {
    DistributionMessages.Reservation held = reservations.get(who.session());
    DistributionMessages.Moving move = onTheWay.get(who.session());
    DistributionMessages.Who led = who;
    if (held != null) {
      led = held.who();
    } else if (move != null) {
      led = move.who();
    }
    return new DistributionMessages.Who(
        who.session(), who.initiator(), who.isid(), who.target(), led.trace());
  }

  /** Where a session is on its way to, or null. */
  @Nullable ServerId destination(String session) {
    DistributionMessages.Moving move = onTheWay.get(session);
    return move == null ? null : new ServerId(move.to());
  }

  /** Abandons a session's pending move. */
  void giveUp(String session) {
    onTheWay.remove(session);
  }

  /** A session is at a server; gives the move that has ended by it, or null. */
  DistributionMessages.@Nullable Moving arrived(String session, ServerId at) {
    servers.put(session, at);
    return onTheWay.remove(session);
  }

  /** A session isn't there any more. */
  void left(String session, ServerId server) {
    servers.remove(session, server);
  }

  /**
   * Some initiators draw a new ISID at each login. One that has just left its server on request,
   * and comes with an ISID that nobody knows, goes on with the session that left.
   */
  CompletableFuture<DistributionMessages.Who> recognise(DistributionMessages.Who who) {
    String id = who.session();
    if (reservations.contains(id) || onTheWay.contains(id) || servers.containsKey(id)) {
      return CompletableFuture.completedFuture(who);
    }
    return reservations
        .inGroup(client(who))
        .map(DistributionMessages.Reservation::who)
        .filter(reserved -> !isServedHere.test(reserved.session()))
        .findFirst()
        .map(reserved -> CompletableFuture.completedFuture(renamed(who, reserved)))
        .or(() -> onTheWay.inGroup(client(who)).findFirst().map(move -> renamedIfLeft(who, move)))
        .orElseGet(() -> CompletableFuture.completedFuture(who));
  }

  private CompletableFuture<DistributionMessages.Who> renamedIfLeft(
      DistributionMessages.Who who, DistributionMessages.Moving move) {
    return rpc.ask(
            new ServerId(move.from()),
            DistributionMessages.LEFT,
            new DistributionMessages.Which(move.who().session(), 1),
            LEFT_LIMIT)
        .thenApply(left -> left.ok() ? renamed(who, move.who()) : who)
        // A source that doesn't answer serves nobody.
        .exceptionally(failure -> renamed(who, move.who()));
  }

  /** What stays the same when an initiator draws a new ISID. */
  private static String client(DistributionMessages.Who who) {
    return who.initiator() + " " + who.target();
  }

  private static DistributionMessages.Who renamed(
      DistributionMessages.Who who, DistributionMessages.Who earlier) {
    return new DistributionMessages.Who(
        earlier.session(), who.initiator(), who.isid(), who.target(), who.trace());
  }
}
