package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many resyncs this server is starting with each other server. A server that returns may
 * have thousands of replicas to resync. If all began at once, their messages would delay the lease
 * renewals and the hosts' writes on the same connection, and more replicas would be dropped.
 */
final class JoinAdmission {
  private static final int MIN_IN_FLIGHT = 4;
  private static final int MAX_IN_FLIGHT = 32;

  /** A later answer shows a queue that would soon delay the lease renewals. */
  private static final long PROMPT = Duration.ofMillis(100).toNanos();

  private static final class Target {
    final Set<Replica> waiting = new LinkedHashSet<>();
    int inFlight;

    /**
     * The limit of requests in flight. It grows with each prompt answer, and halves with each late
     * one. One request at a time finds out when an unreachable server is back.
     */
    int window = MIN_IN_FLIGHT;

    boolean isFull() {
      return inFlight >= window;
    }
  }

  private final Map<ServerId, Target> targets = new HashMap<>();
  private final ReplicaEnvironment environment;

  JoinAdmission(ReplicaEnvironment environment) {
    this.environment = environment;
  }

  /** Whether a primary may open a link now. If so, {@link #ended} must follow. */
  boolean mayBegin(ServerId server, Replica primary) {
    Target target = targets.computeIfAbsent(server, first -> new Target());
    if (target.isFull()) {
      target.waiting.add(primary);
      return false;
    }
    target.waiting.remove(primary);
    target.inFlight++;
    return true;
  }

  /** The request to open a link has been answered, has failed, or was abandoned. */
  void ended(ServerId server, Answer answer, long waitedNanos) {
    Target target = targets.get(server);
    if (target != null) {
      target.inFlight--;
      boolean isReachable = answer != Answer.Plain.LOST;
      if (!isReachable) {
        target.window = 1;
      } else if (waitedNanos <= PROMPT * environment.stretch(server)) {
        target.window = Math.min(MAX_IN_FLIGHT, target.window + 1);
      } else {
        target.window = Math.max(MIN_IN_FLIGHT, target.window / 2);
      }
      if (isReachable && !target.waiting.isEmpty()) {
        environment.afterBatch(() -> admitWaiting(target));
      }
    }
  }

  /** Primaries ask again at their next tick anyway, but that would limit the rate. */
  private void admitWaiting(Target target) {
    while (!target.isFull() && !target.waiting.isEmpty()) {
      Iterator<Replica> oldest = target.waiting.iterator();
      Replica next = oldest.next();
      oldest.remove();
      PrimaryRole role = next.leading();
      if (role != null && next.renewals().isWell()) {
        role.membership().beginResyncs();
      }
    }
  }

  /** A replica was closed. */
  void forget(Replica replica) {
    targets.values().forEach(target -> target.waiting.remove(replica));
  }
}
