package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerException.Reason;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Finds the registered servers that don't answer pings, so that new partitions aren't placed on
 * them. ZooKeeper lists a dead server for another 10 s, and a partition that is placed there is
 * lost from the start. Safe for all threads that may block.
 */
public final class UnresponsiveServers {

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /** How long a result is cached, so that volumes that are created in a row share their pings. */
  static final Duration RESULT_TTL = Duration.ofMillis(250);

  private record PingResult(boolean hasAnswered, long until) {}

  private final ServerId self;
  private final PeerRpc peers;
  private final LongSupplier nanoTime;
  private final Map<ServerId, PingResult> heard = new HashMap<>();

  public UnresponsiveServers(ServerId self, PeerCalls peers, LongSupplier nanoTime) {
    this.self = self;
    this.peers = new PeerRpc(peers);
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the servers that don't answer; waits for 2 s at most. If several are asked and none
   * answers, it returns none: more likely this server is cut off, or was paused.
   */
  public synchronized Set<ServerId> silent(Set<ServerId> servers) {
    long now = nanoTime.getAsLong();
    heard.values().removeIf(last -> last.until() - now <= 0);
    List<ServerId> others = servers.stream().filter(id -> !id.equals(self)).toList();
    ask(others.stream().filter(id -> !heard.containsKey(id)).toList(), now);
    Set<ServerId> silent = new HashSet<>(others);
    silent.removeIf(id -> Objects.requireNonNull(heard.get(id)).hasAnswered());
    return silent.size() > 1 && silent.size() == others.size() ? Set.of() : silent;
  }

  /** The longer the wait for a silent server was, the longer that result is cached. */
  private void ask(List<ServerId> servers, long began) {
    Map<ServerId, CompletableFuture<Boolean>> answers = new HashMap<>();
    servers.forEach(server -> answers.put(server, answers(server)));
    answers.forEach(
        (server, answer) -> {
          boolean hasAnswered = answer.join();
          long now = nanoTime.getAsLong();
          long holds = RESULT_TTL.toNanos() + (hasAnswered ? 0 : 2 * (now - began));
          heard.put(server, new PingResult(hasAnswered, now + holds));
        });
  }

  /**
   * Pings a server. An error from one that is starting, or too old to know the topic, counts as an
   * answer.
   */
  private CompletableFuture<Boolean> answers(ServerId server) {
    return peers
        .ask(server, PeerProbes.PING, new byte[0], ANSWER_TIMEOUT)
        .handle((answer, failure) -> failure == null || !isSilence(failure));
  }

  static boolean isSilence(Throwable failure) {
    return failure instanceof PeerException call
        ? call.reason() == Reason.UNREACHABLE || call.reason() == Reason.NO_ANSWER
        : failure.getCause() == null || isSilence(failure.getCause());
  }
}
