package io.sandrift.server.distribution;

import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Tracks where sessions are, which are expected on this server, and which are being moved, as far
 * as this server knows. Confined to the {@code distribution} thread.
 *
 * <p>It also gives each login its session's id, which is a hash of the login's names and ISID. But
 * some initiators choose a new ISID at each login, and a session must keep its id when it moves. So
 * the destination of a move hands the id to exactly one login.
 */
final class SessionLocator {

  /**
   * A reservation on this server.
   *
   * @param isUnclaimed whether it is for a moving session that hasn't logged in again yet
   */
  private record HeldReservation(
      DistributionMessages.Reservation reservation, boolean isUnclaimed) {

    DistributionMessages.SessionRef who() {
      return reservation.who();
    }
  }

  private record Location(ServerId server, String isid) {}

  private final PeerRpc rpc;
  private final Executor thread;
  private final Clock clock;
  private final ExpiringMap<HeldReservation> reservations;
  private final ExpiringMap<DistributionMessages.Moving> movesInProgress;

  /** The moves that this server no longer follows, whereas other servers still do. */
  private final ExpiringMap<DistributionMessages.Moving> abandoned;

  /** The sessions that have contacted this server, or have moved. */
  private final Map<String, Location> locations = BoundedMaps.map();

  SessionLocator(PeerRpc rpc, Executor thread, Clock clock) {
    this.rpc = rpc;
    this.thread = thread;
    this.clock = clock;
    this.reservations = new ExpiringMap<>(clock);
    this.movesInProgress = new ExpiringMap<>(clock);
    this.abandoned = new ExpiringMap<>(clock);
  }

  /** Stores a reservation for a session that is to log in here. */
  void expect(DistributionMessages.Reservation reservation, Instant expires) {
    boolean isMove = reservation.decision().kind() == Assignment.Kind.MOVE;
    reservations.put(
        reservation.who().session(),
        client(reservation.who()),
        new HeldReservation(reservation, isMove),
        expires);
  }

  /**
   * Gives a session's reservation to a login, unless another login has it.
   *
   * @param login with the session's id
   */
  boolean claim(DistributionMessages.SessionRef login) {
    HeldReservation place = reservations.get(login.session());
    if (place == null || !place.isUnclaimed()) {
      return place != null && place.who().isid().equals(login.isid());
    }
    DistributionMessages.Reservation held = place.reservation();
    DistributionMessages.SessionRef who =
        new DistributionMessages.SessionRef(
            login.session(), login.initiator(), login.isid(), login.target(), held.who().trace());
    reservations.replace(
        login.session(),
        new HeldReservation(
            new DistributionMessages.Reservation(
                who, held.validMillis(), held.pressure(), held.masterEpoch(), held.decision()),
            false));
    return true;
  }

  /** Extends a session's reservation, if there is one. */
  void extend(String session, Instant expires) {
    HeldReservation place = reservations.get(session);
    if (place != null) {
      reservations.put(session, client(place.who()), place, expires);
    }
  }

  boolean isExpected(String session) {
    return reservations.contains(session);
  }

  /** Removes a session's reservation and returns its decision; null if there was none. */
  @Nullable Assignment take(String session) {
    HeldReservation held = reservations.remove(session);
    return held == null ? null : held.reservation().decision();
  }

  /** Records that a session is about to move. */
  void moving(DistributionMessages.Moving notification) {
    movesInProgress.put(
        notification.who().session(),
        client(notification.who()),
        notification,
        clock.instant().plusMillis(notification.validMillis()));
  }

  /** The same client, with the trace of the decision or the move that leads it here. */
  DistributionMessages.SessionRef traced(DistributionMessages.SessionRef who) {
    HeldReservation held = reservations.get(who.session());
    DistributionMessages.Moving move = movesInProgress.get(who.session());
    DistributionMessages.SessionRef led = who;
    if (held != null) {
      led = held.who();
    } else if (move != null) {
      led = move.who();
    }
    return new DistributionMessages.SessionRef(
        who.session(),
        who.initiator(),
        who.isid(),
        who.target(),
        led.trace(),
        who.address(),
        who.loopback());
  }

  /** The server to which a session is being moved, or null. */
  @Nullable ServerId destination(String session) {
    DistributionMessages.Moving move = movesInProgress.get(session);
    return move == null ? null : new ServerId(move.to());
  }

  /** Abandons a session's pending move. */
  void abandonMove(String session) {
    DistributionMessages.Moving move = movesInProgress.remove(session);
    if (move != null) {
      abandoned.put(session, move, clock.instant().plusMillis(move.validMillis()));
    }
  }

  /** Whether all servers were told of a move of this session, and not yet of its end. */
  boolean wasAnnounced(String session) {
    return movesInProgress.contains(session) || abandoned.contains(session);
  }

  /** Records a session's arrival at a server. Returns the move that this ends, or null. */
  DistributionMessages.@Nullable Moving arrived(DistributionMessages.SessionRef who, ServerId at) {
    abandoned.remove(who.session());
    locations.remove(who.session());
    locations.put(who.session(), new Location(at, who.isid()));
    return movesInProgress.remove(who.session());
  }

  /** Records that a session has left a server. */
  void left(String session, ServerId server) {
    locations.computeIfPresent(
        session, (id, known) -> known.server().equals(server) ? null : known);
  }

  /**
   * The same login with the id of its session, which no login with another ISID gets. A login with
   * an unknown ISID continues a session that has just left its server on request, if there is one.
   */
  CompletableFuture<DistributionMessages.SessionRef> recognise(
      DistributionMessages.SessionRef who) {
    if (who.isid().equals(isidOf(who.session()))) {
      claim(who);
      return CompletableFuture.completedFuture(who);
    }
    Optional<DistributionMessages.SessionRef> expected =
        reservations
            .inGroup(client(who))
            .filter(place -> place.who().isid().equals(who.isid()))
            .findFirst()
            .map(place -> renamed(who, place.who().session()));
    if (expected.isPresent()) {
      claim(expected.get());
      return CompletableFuture.completedFuture(expected.get());
    }
    return new MoveClaim(rpc, thread, who)
        .among(movesInProgress.inGroup(client(who)).toList())
        .thenApply(id -> renamed(who, id.orElseGet(() -> unusedId(who))));
  }

  /** The ISID of the login that has this id, as far as this server knows. */
  private @Nullable String isidOf(String session) {
    HeldReservation place = reservations.get(session);
    if (place != null) {
      return place.who().isid();
    }
    DistributionMessages.Moving move = movesInProgress.get(session);
    if (move != null) {
      return move.who().isid();
    }
    Location location = locations.get(session);
    return location == null ? null : location.isid();
  }

  /**
   * Finds a free id. A login's own id is in use if another login of the same initiator and target
   * took it over during a move.
   */
  private String unusedId(DistributionMessages.SessionRef who) {
    String id = who.session();
    for (String isid = isidOf(id); isid != null && !isid.equals(who.isid()); isid = isidOf(id)) {
      id = SessionIdentity.idOf(id, new Isid(0), who.isid());
    }
    return id;
  }

  /** The part of a session's identity that stays when an initiator draws a new ISID. */
  private static String client(DistributionMessages.SessionRef who) {
    return who.initiator() + " " + who.target();
  }

  static DistributionMessages.SessionRef renamed(
      DistributionMessages.SessionRef who, String session) {
    return new DistributionMessages.SessionRef(
        session,
        who.initiator(),
        who.isid(),
        who.target(),
        who.trace(),
        who.address(),
        who.loopback());
  }
}
