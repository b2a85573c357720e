package io.sandrift.server.distribution;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Works out whether a new login continues a session that is being moved between servers. This is
 * needed because some initiators choose a new ISID (the initiator's part of the session identifier)
 * at each login, so the login can't be recognised by it.
 *
 * <p>For each move that might match, it asks the source server whether the session has left. It
 * then asks the destinations of the sessions that have left, one at a time, until one agrees to
 * give the session's id to this login. Confined to the {@code distribution} thread.
 */
final class MoveClaim {

  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(1);

  private final PeerRpc rpc;
  private final Executor thread;
  private final DistributionMessages.SessionRef login;
  private final CompletableFuture<Optional<String>> outcome = new CompletableFuture<>();
  private final Queue<DistributionMessages.Moving> departed = new ArrayDeque<>();
  private int unanswered;
  private boolean isClaiming;

  MoveClaim(PeerRpc rpc, Executor thread, DistributionMessages.SessionRef login) {
    this.rpc = rpc;
    this.thread = thread;
    this.login = login;
  }

  /** Completes on distribution's thread with the id that the login has won; never fails. */
  CompletableFuture<Optional<String>> among(List<DistributionMessages.Moving> moves) {
    unanswered = moves.size();
    for (DistributionMessages.Moving move : moves) {
      ask(
              move.from(),
              DistributionMessages.LEFT,
              new DistributionMessages.SessionSelector(move.who().session(), 1))
          .whenCompleteAsync(
              (left, failure) -> {
                unanswered--;
                // A source that doesn't answer can't be serving the session any more.
                if (failure != null || left.ok()) {
                  departed.add(move);
                }
                claimNext();
              },
              thread)
          .exceptionally(FaultHandler::endOfChain);
    }
    claimNext();
    return outcome;
  }

  private void claimNext() {
    if (isClaiming || outcome.isDone()) {
      return;
    }
    DistributionMessages.Moving move = departed.poll();
    if (move == null) {
      if (unanswered == 0) {
        outcome.complete(Optional.empty());
      }
      return;
    }
    String id = move.who().session();
    isClaiming = true;
    ask(move.to(), DistributionMessages.CLAIM, SessionLocator.renamed(login, id))
        .whenCompleteAsync(
            (claimed, failure) -> {
              isClaiming = false;
              if (failure == null && claimed.ok()) {
                outcome.complete(Optional.of(id));
              }
              claimNext();
            },
            thread)
        .exceptionally(FaultHandler::endOfChain);
  }

  private <Q> CompletableFuture<DistributionMessages.Done> ask(
      String server, Topic<Q, DistributionMessages.Done> topic, Q request) {
    return rpc.ask(new ServerId(server), topic, request, RPC_TIMEOUT);
  }
}
