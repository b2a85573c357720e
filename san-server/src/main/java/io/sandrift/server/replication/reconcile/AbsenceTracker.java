package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks how long each server has been absent, or has failed to resync, to decide when its replicas
 * are rebuilt elsewhere. The time is counted per server, so that a volume that is opened late
 * doesn't wait all over again. It does no I/O; times are in nanoseconds.
 */
final class AbsenceTracker {

  /** Time without a stuck replica after which a server counts as recovered. */
  static final long RECOVERY_NANOS = Duration.ofMinutes(1).toNanos();

  private record Stall(long since, long last) {}

  private final long timeoutNanos;
  private final Map<ServerId, Long> awaySince = new HashMap<>();
  private final Map<ServerId, Stall> stalls = new HashMap<>();

  AbsenceTracker(Duration rebuildAfter) {
    this.timeoutNanos = rebuildAfter.toNanos();
  }

  /** Records which servers are absent, and returns those absent for too long. */
  Set<ServerId> overdueAmong(Set<ServerId> away, long now) {
    awaySince.keySet().retainAll(away);
    return away.stream()
        .filter(server -> now - awaySince.computeIfAbsent(server, first -> now) >= timeoutNanos)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Notes that a replica at a running server is stuck, and returns whether some have been for too
   * long.
   */
  boolean hasStalledTooLong(ServerId server, long now) {
    Stall before = stalls.get(server);
    long since = before == null || now - before.last() > RECOVERY_NANOS ? now : before.since();
    stalls.put(server, new Stall(since, now));
    return now - since >= timeoutNanos;
  }
}
