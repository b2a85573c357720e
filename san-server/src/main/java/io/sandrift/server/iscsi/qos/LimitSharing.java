package io.sandrift.server.iscsi.qos;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Periodically exchanges the demand for rate-limited volumes with the other servers, and makes each
 * active {@link Limiter} recompute its share. It makes at most one call to each server in an
 * interval, and never waits for an answer, so a server that hangs or doesn't know the topic is
 * merely left out. Confined to its thread, except for {@link #wake}.
 */
final class LimitSharing {

  private static final Topic<Claims, Claims> TOPIC =
      Topic.json("qos.claims", Claims.class, Claims.class);
  private static final Duration ROUND = Duration.ofMillis(250);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Claims go to all servers at this interval of rounds, so that servers that lost contact find
   * each other.
   */
  private static final int TELL_ALL_EVERY = 12;

  private record Claims(Map<String, DemandReport> byVolume) {}

  private final PeerRpc rpc;
  private final Supplier<List<ServerId>> otherServers;
  private final Worker thread;
  private final Map<String, Limiter> awake = new HashMap<>();
  private final Set<String> unannounced = new HashSet<>();
  private final OnDemandTask rounds;
  private long roundsDone;

  LimitSharing(PeerCalls peers, Supplier<List<ServerId>> otherServers, Worker thread) {
    this.rpc = new PeerRpc(peers, thread);
    this.otherServers = otherServers;
    this.thread = thread;
    this.rounds = thread.whileNeeded(ROUND, this::round);
  }

  void start() {
    rpc.serve(TOPIC, (from, claims) -> CompletableFuture.completedFuture(receive(from, claims)));
  }

  /** Starts rounds for a limiter, replacing the volume's earlier limiter. Called on any thread. */
  void wake(String volume, Limiter limiter) {
    thread.execute(
        () -> {
          awake.put(volume, limiter);
          unannounced.add(volume);
          rounds.wake();
        });
  }

  private boolean round() {
    awake.values().removeIf(limiter -> !limiter.endInterval());
    roundsDone++;
    List<ServerId> all = otherServers.get();
    Map<ServerId, Map<String, DemandReport>> messages = new HashMap<>();
    awake.forEach(
        (volume, limiter) -> {
          boolean tellsAll = roundsDone % TELL_ALL_EVERY == 0 || unannounced.contains(volume);
          DemandReport claim = limiter.claim();
          for (ServerId server : tellsAll ? all : limiter.sharers()) {
            messages.computeIfAbsent(server, id -> new HashMap<>()).put(volume, claim);
          }
        });
    unannounced.clear();
    messages.forEach(
        (server, claims) ->
            rpc.ask(server, TOPIC, new Claims(claims), ANSWER_TIMEOUT)
                .thenAcceptAsync(answer -> receive(server, answer), thread));
    return !awake.isEmpty();
  }

  /** Returns this server's claims for the same volumes. */
  private Claims receive(ServerId from, Claims claims) {
    Map<String, DemandReport> own = new HashMap<>();
    claims
        .byVolume()
        .forEach(
            (volume, claim) -> {
              Limiter limiter = awake.get(volume);
              if (limiter != null) {
                limiter.receive(from, claim);
                own.put(volume, limiter.claim());
              }
            });
    return new Claims(own);
  }
}
