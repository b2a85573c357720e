package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many resyncs this server is starting with each other server. A server that returns may
 * have thousands of replicas to resync. If all began at once, their messages would delay the lease
 * renewals and the hosts' writes on the same connection, and more replicas would be dropped.
 */
final class ResyncStartLimiter {
  private static final int MIN_IN_FLIGHT = 4;
  private static final int MAX_IN_FLIGHT = 32;

  /** A later answer shows a queue that would soon delay the lease renewals. */
  private static final long MAX_PROMPT_DELAY = Duration.ofMillis(100).toNanos();

  private static final class Target {
    final Map<VolumeId, Set<Replica>> waiting = new LinkedHashMap<>();
    final Map<VolumeId, Integer> inFlightByVolume = new HashMap<>();
    int inFlight;

    /**
     * The limit of requests in flight. It grows with each prompt answer, and halves with each late
     * one. One request at a time finds out when an unreachable server is back.
     */
    int window = MIN_IN_FLIGHT;

    boolean isFull() {
      return inFlight >= window;
    }

    void count(Replica primary, int change) {
      inFlight += change;
      inFlightByVolume.merge(
          primary.partition().volume(),
          change,
          (one, other) -> one + other == 0 ? null : one + other);
    }

    void stopWaiting(Replica primary) {
      waiting.computeIfPresent(
          primary.partition().volume(),
          (volume, its) -> its.remove(primary) && its.isEmpty() ? null : its);
    }

    /**
     * The volume with the fewest in flight goes next, so that a slow one can't block the others.
     */
    @Nullable Replica next() {
      Replica next = null;
      int fewest = Integer.MAX_VALUE;
      for (Map.Entry<VolumeId, Set<Replica>> volume : waiting.entrySet()) {
        int its = inFlightByVolume.getOrDefault(volume.getKey(), 0);
        if (its < fewest) {
          fewest = its;
          next = volume.getValue().iterator().next();
        }
        if (its == 0) {
          break;
        }
      }
      return next;
    }
  }

  private final Map<ServerId, Target> targets = new HashMap<>();
  private final ReplicaEnvironment environment;

  ResyncStartLimiter(ReplicaEnvironment environment) {
    this.environment = environment;
  }

  /** Whether a primary may open a link now. If so, {@link #ended} must follow. */
  boolean mayBegin(ServerId server, Replica primary) {
    Target target = targets.computeIfAbsent(server, first -> new Target());
    if (target.isFull()) {
      target
          .waiting
          .computeIfAbsent(primary.partition().volume(), first -> new LinkedHashSet<>())
          .add(primary);
      return false;
    }
    target.stopWaiting(primary);
    target.count(primary, 1);
    return true;
  }

  /** The request to open a link has been answered, has failed, or was abandoned. */
  void ended(ServerId server, Replica primary, Answer answer, long waitedNanos) {
    Target target = targets.get(server);
    if (target == null) {
      return;
    }
    target.count(primary, -1);
    if (answer == Answer.Plain.LOST) {
      target.window = 1;
      return;
    }
    target.window =
        waitedNanos <= MAX_PROMPT_DELAY * environment.stretch(server)
            ? Math.min(MAX_IN_FLIGHT, target.window + 1)
            : Math.max(MIN_IN_FLIGHT, target.window / 2);
    if (!target.waiting.isEmpty()) {
      environment.afterBatch(() -> admitWaiting(target));
    }
  }

  /** Primaries ask again at their next tick anyway, but that would limit the rate. */
  private static void admitWaiting(Target target) {
    for (Replica next = target.next(); next != null && !target.isFull(); next = target.next()) {
      target.stopWaiting(next);
      PrimaryRole role = next.leading();
      if (role != null && next.renewals().isHealthy()) {
        role.membership().beginResyncs();
      }
    }
  }

  /** A replica was closed. */
  void forget(Replica replica) {
    targets.values().forEach(target -> target.stopWaiting(replica));
  }
}
