package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Orders moves of sessions on any server, and carries out the orders that this server receives.
 * Confined to distribution's thread, except for {@link #order}.
 */
final class SessionMover {

  /** An initiator may log in again before the end of its previous session is reported. */
  private static final Duration SESSION_END_TIMEOUT = Duration.ofMillis(600);

  private final DistributionEnvironment environment;
  private final ServedSessions served;
  private final SessionAllocator allocator;
  private final SessionHandover handover;
  private final PeerRpc rpc;

  SessionMover(
      DistributionEnvironment environment,
      ServedSessions served,
      SessionAllocator allocator,
      SessionHandover handover,
      PeerRpc rpc) {
    this.environment = environment;
    this.served = served;
    this.allocator = allocator;
    this.handover = handover;
    this.rpc = rpc;
  }

  /** Orders the session's current server to move it. May be called on any thread. */
  CompletableFuture<Void> order(DistributionMessages.Order order, ServerId from) {
    return rpc.ask(from, DistributionMessages.MOVE, order, handover.maxDuration().plusSeconds(5))
        .handle(
            (moved, failure) -> {
              if (failure != null) {
                throw new TransferException(
                    TransferException.Reason.FAILED,
                    from + " did not report the result of the move: " + failure.getMessage());
              }
              if (!moved.ok()) {
                throw moved.failure();
              }
              return null;
            });
  }

  /** Moves one of this server's sessions; completes with the outcome, and never fails. */
  CompletableFuture<DistributionMessages.Moved> carryOut(DistributionMessages.Order order) {
    ServedSessions.Served found = served.find(order.session());
    if (found == null) {
      return CompletableFuture.completedFuture(
          DistributionMessages.Moved.not(
              TransferException.Reason.NO_SUCH_SESSION,
              "there is no session " + order.session() + " here"));
    }
    if (found.target().multipath()) {
      return CompletableFuture.completedFuture(
          SessionHandover.conflict(
              order.session(),
              "volume "
                  + found.target().alias()
                  + " is multipath: its hosts choose their paths; drain the server to empty it"));
    }
    // A drain has waited for the release already.
    if (holdsReserve(found) && !order.policy().equals(SessionDrainer.POLICY)) {
      return CompletableFuture.completedFuture(
          SessionHandover.conflict(
              order.session(),
              "its host holds volume "
                  + found.target().alias()
                  + " with a SCSI RESERVE, which a move would end; try again once it is released"));
    }
    ServerId to = new ServerId(order.to());
    if (!to.equals(environment.self()) && !environment.isAlive(to)) {
      return CompletableFuture.completedFuture(
          DistributionMessages.Moved.not(
              TransferException.Reason.CONFLICT, "there is no server " + to + " that is alive"));
    }
    double expected =
        allocator
            .request(
                SessionHandover.sessionRef(found.session(), order.tracing()),
                found.target().alias(),
                found.target().service(),
                environment.self(),
                Set.of())
            .expectedPressure();
    return handover.begin(
        found.session(), found.target().alias(), found.target().service(), order, expected);
  }

  boolean holdsReserve(ServedSessions.Served found) {
    return environment.holdsReserve(found.session().identity());
  }

  /**
   * Makes one of this server's sessions log in again, unless it is being moved or holds RESERVE.
   */
  DistributionMessages.Done logInAgain(String session) {
    ServedSessions.Served found = served.find(session);
    if (found != null && handover.destination(session) == null && !holdsReserve(found)) {
      handover.askForLogout(found.session());
    }
    return DistributionMessages.Done.OK;
  }

  CompletableFuture<DistributionMessages.Done> left(String session) {
    ServedSessions.Served found = served.find(session);
    if (found == null) {
      return CompletableFuture.completedFuture(DistributionMessages.Done.OK);
    }
    return found
        .session()
        .whenEnded()
        .thenApply(ended -> DistributionMessages.Done.OK)
        .completeOnTimeout(
            new DistributionMessages.Done(false, ""),
            SESSION_END_TIMEOUT.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  CompletableFuture<DistributionMessages.Done> end(DistributionMessages.End which) {
    ServedSessions.Served found = served.find(which.session());
    return found == null
        ? CompletableFuture.completedFuture(DistributionMessages.Done.OK)
        : found
            .session()
            .dropWithNotice(which.reason())
            .thenApply(ended -> DistributionMessages.Done.OK);
  }
}
