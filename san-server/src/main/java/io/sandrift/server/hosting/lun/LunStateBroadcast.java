package io.sandrift.server.hosting.lun;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.hosting.lun.LunStateMessage.Answer;
import io.sandrift.server.hosting.lun.LunStateMessage.Kind;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Sends a message about a logical unit's state to every other server, and retries until each has
 * applied it or no longer needs it. A server doesn't need the message if:
 *
 * <ul>
 *   <li>its membership has ended. Its lease expired before that, so it answers BUSY for units with
 *       a registration or a reservation;
 *   <li>its membership began after the state was written. It reads the state from ZooKeeper before
 *       it relies on it.
 * </ul>
 */
final class LunStateBroadcast {

  /** How long one attempt may take: others may have to wait for I/O that they end. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  /** The timeout for a server that isn't a member, which is usually dead. */
  private static final Duration NON_MEMBER_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RETRY_AFTER = Duration.ofMillis(200);

  /**
   * The result of a broadcast.
   *
   * @param servers the servers that applied the message, and this one
   */
  record Delivered(Set<ServerId> servers) {}

  private final ServerId self;
  private final PeerRpc peers;
  private final ClusterMembers members;
  private final Worker thread;
  private final LongSupplier nanoClock;

  LunStateBroadcast(
      ServerId self,
      PeerCalls peers,
      ClusterMembers members,
      Worker thread,
      LongSupplier nanoClock) {
    this.self = self;
    this.peers = new PeerRpc(peers);
    this.members = members;
    this.thread = thread;
    this.nanoClock = nanoClock;
  }

  /**
   * Tells all other servers to adopt a volume's new state as pending.
   *
   * @param alsoTo are notified too; non-members get one attempt with a short timeout
   * @param changedAt when it was written
   * @param untilNanos the deadline, after which the result fails
   */
  CompletableFuture<Delivered> adopt(
      VolumeId volume,
      long revision,
      byte[] content,
      Set<ServerId> alsoTo,
      long changedAt,
      long untilNanos) {
    return all(
        new LunStateMessage(Kind.TAKE_OVER, volume, revision, content),
        alsoTo,
        changedAt,
        untilNanos);
  }

  /** Makes all other servers fence a volume's revoked logins. */
  CompletableFuture<Delivered> fence(
      VolumeId volume, long revision, long changedAt, long untilNanos) {
    return all(
        new LunStateMessage(Kind.FENCE, volume, revision, new byte[0]),
        Set.of(),
        changedAt,
        untilNanos);
  }

  /** Tells all others that a volume's state is settled. */
  CompletableFuture<Delivered> settle(
      VolumeId volume, long revision, long changedAt, long untilNanos) {
    return all(
        new LunStateMessage(Kind.SETTLE, volume, revision, new byte[0]),
        Set.of(),
        changedAt,
        untilNanos);
  }

  /** Asks all others once, and runs the action for each that has settled on the revision. */
  void whenSettledElsewhere(VolumeId volume, long revision, Runnable action) {
    members
        .list()
        .thenAccept(
            listed ->
                listed.keySet().stream()
                    .filter(other -> !other.equals(self))
                    .sorted()
                    .forEach(
                        other ->
                            askOnce(other, Kind.IS_SETTLED, volume, revision, Answer.DONE, action)))
        .exceptionally(FaultHandler::endOfChain);
  }

  /**
   * Runs the action if a server answers that it doesn't have the unit open.
   *
   * @param settled a revision that is settled, so that repeating it changes nothing
   */
  void whenClosedAt(ServerId server, VolumeId volume, long settled, Runnable action) {
    askOnce(server, Kind.SETTLE, volume, settled, Answer.NOT_SERVED, action);
  }

  private void askOnce(
      ServerId server, Kind kind, VolumeId volume, long revision, Answer wanted, Runnable action) {
    byte[] request = new LunStateMessage(kind, volume, revision, new byte[0]).encode();
    peers
        .ask(server, kind.topic(), request, NON_MEMBER_TIMEOUT)
        .thenAcceptAsync(
            answer -> {
              if (LunStateMessage.decodeAnswer(answer) == wanted) {
                action.run();
              }
            },
            thread)
        .exceptionally(FaultHandler::endOfChain);
  }

  private CompletableFuture<Delivered> all(
      LunStateMessage message, Set<ServerId> alsoTo, long changedAt, long untilNanos) {
    byte[] request = message.encode();
    return members
        .list()
        .thenCompose(
            listed -> {
              Set<ServerId> others = new TreeSet<>(listed.keySet());
              others.addAll(alsoTo);
              others.remove(self);
              Map<ServerId, CompletableFuture<Answer>> answers = new HashMap<>();
              for (ServerId other : others) {
                RetriedDelivery telling =
                    new RetriedDelivery(other, message.kind(), request, changedAt, untilNanos);
                telling.attempt(listed.containsKey(other) ? ANSWER_TIMEOUT : NON_MEMBER_TIMEOUT);
                answers.put(other, telling.outcome);
              }
              return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                  .thenApply(done -> told(answers));
            });
  }

  private Delivered told(Map<ServerId, CompletableFuture<Answer>> answers) {
    Set<ServerId> servers = new HashSet<>(Set.of(self));
    answers.forEach(
        (server, answer) -> {
          if (answer.join() != Answer.NOT_SERVED) {
            servers.add(server);
          }
        });
    return new Delivered(servers);
  }

  /** The notification of one server, with retries. */
  private final class RetriedDelivery {

    private final ServerId server;
    private final Kind kind;
    private final byte[] request;
    private final long changedAt;
    private final long untilNanos;
    private final CompletableFuture<Answer> outcome = new CompletableFuture<>();

    RetriedDelivery(ServerId server, Kind kind, byte[] request, long changedAt, long untilNanos) {
      this.server = server;
      this.kind = kind;
      this.request = request;
      this.changedAt = changedAt;
      this.untilNanos = untilNanos;
    }

    /**
     * A call's timeout grows under overload, but a host waits for this one. So the membership is
     * checked after {@link #ANSWER_TIMEOUT} in real time; a later answer still counts.
     */
    void attempt(Duration limit) {
      if (outcome.isDone()) {
        return;
      }
      peers
          .ask(server, kind.topic(), request, limit)
          .thenApply(LunStateMessage::decodeAnswer)
          .thenApply(outcome::complete)
          .copy()
          .orTimeout(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .whenComplete(
              (answered, failure) -> {
                if (failure != null) {
                  retryIfStillMember(failure);
                }
              })
          .exceptionally(FaultHandler::endOfChain);
    }

    private void retryIfStillMember(Throwable why) {
      members
          .find(server)
          .whenComplete(
              (membership, failure) -> {
                boolean isKnown = failure == null;
                if (isKnown && (membership.isEmpty() || membership.get() > changedAt)) {
                  outcome.complete(Answer.NOT_SERVED);
                } else if (nanoClock.getAsLong() - untilNanos > 0) {
                  outcome.completeExceptionally(
                      new LunSyncException(
                          "server " + server + " has not adopted the new state", why));
                } else {
                  thread.after(RETRY_AFTER, () -> attempt(ANSWER_TIMEOUT));
                }
              })
          .exceptionally(FaultHandler::endOfChain);
    }
  }
}
