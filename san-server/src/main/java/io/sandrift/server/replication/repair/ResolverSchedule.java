package io.sandrift.server.replication.repair;

import io.sandrift.volume.catalog.VolumeId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Times the runs of an {@link UnverifiedBlockResolver}. The pauses grow while blocks stay
 * unverified, but a change of their volume's partition map ends them: a new primary must record
 * which blocks wait for another replica before it loses power again.
 */
final class ResolverSchedule {
  private static final long SHORTEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long LONGEST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final ToIntFunction<VolumeId> mapVersion;

  /** The map version of each volume in which the last run found unverified blocks. */
  private final Map<VolumeId, Integer> tried = new HashMap<>();

  private long retryNanos = SHORTEST_RETRY_NANOS;
  private long dueNanos;

  ResolverSchedule(ToIntFunction<VolumeId> mapVersion, long now) {
    this.mapVersion = mapVersion;
    this.dueNanos = now;
  }

  /** Returns whether a run is to begin now. */
  boolean beginIfDue(long now) {
    if (tried.entrySet().stream()
        .anyMatch(its -> its.getValue() != mapVersion.applyAsInt(its.getKey()))) {
      reset(now);
    }
    boolean isDue = now - dueNanos >= 0;
    if (isDue) {
      tried.clear();
    }
    return isDue;
  }

  /** To be called before the run tries to resolve blocks of a volume. */
  void tries(VolumeId id) {
    tried.computeIfAbsent(id, mapVersion::applyAsInt);
  }

  void ended(long now) {
    dueNanos = now + retryNanos;
    retryNanos = Math.min(2 * retryNanos, LONGEST_RETRY_NANOS);
  }

  void reset(long now) {
    retryNanos = SHORTEST_RETRY_NANOS;
    dueNanos = now;
  }
}
