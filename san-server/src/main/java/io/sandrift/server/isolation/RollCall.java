package io.sandrift.server.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.peer.PeerCalls;
import io.sandrift.server.peer.PeerException;
import io.sandrift.server.peer.PeerException.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Finds the servers that don't answer. ZooKeeper lists a dead one for 10 s more, and a partition
 * that is placed there is lost from the start. Safe for all threads that may wait.
 */
public final class RollCall {

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  /** Volumes that are created in a row share their questions. */
  static final Duration ANSWER_HOLDS = Duration.ofMillis(250);

  /** Longer, since each question to a server that hangs takes the whole limit. */
  static final Duration SILENCE_HOLDS = Duration.ofSeconds(5);

  private record Heard(boolean hasAnswered, long until) {}

  private final ServerId self;
  private final PeerCalls peers;
  private final LongSupplier nanoTime;
  private final Map<ServerId, Heard> heard = new HashMap<>();

  public RollCall(ServerId self, PeerCalls peers, LongSupplier nanoTime) {
    this.self = self;
    this.peers = peers;
    this.nanoTime = nanoTime;
  }

  /** Those of the servers that don't answer. Waits for 4 s at most. */
  public synchronized Set<ServerId> silent(Set<ServerId> servers) {
    long now = nanoTime.getAsLong();
    heard.values().removeIf(last -> last.until() - now <= 0);
    List<ServerId> due =
        servers.stream().filter(id -> !id.equals(self) && !heard.containsKey(id)).toList();
    ask(due);
    if (heard.values().stream().noneMatch(Heard::hasAnswered)) {
      // This server may have stood still, or be cut off. The others then place the volume first.
      ask(due);
    }
    return servers.stream()
        .filter(id -> heard.containsKey(id) && !heard.get(id).hasAnswered())
        .collect(Collectors.toSet());
  }

  private void ask(List<ServerId> servers) {
    Map<ServerId, CompletableFuture<Boolean>> answers = new HashMap<>();
    servers.forEach(server -> answers.put(server, answers(server)));
    answers.forEach(
        (server, answer) -> {
          boolean hasAnswered = answer.join();
          Duration holds = hasAnswered ? ANSWER_HOLDS : SILENCE_HOLDS;
          heard.put(server, new Heard(hasAnswered, nanoTime.getAsLong() + holds.toNanos()));
        });
  }

  /** A server that is starting, or older, may not know the question. That is an answer too. */
  private CompletableFuture<Boolean> answers(ServerId server) {
    return peers
        .call(server, Probes.PING, new byte[0], ANSWER_LIMIT)
        .handle((answer, failure) -> failure == null || !isSilence(failure));
  }

  private static boolean isSilence(Throwable failure) {
    return failure instanceof PeerException call
        ? call.reason() == Reason.UNREACHABLE || call.reason() == Reason.NO_ANSWER
        : failure.getCause() == null || isSilence(failure.getCause());
  }
}
