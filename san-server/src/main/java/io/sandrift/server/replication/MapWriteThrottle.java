package io.sandrift.server.replication;

import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;

/**
 * Delays non-urgent changes of a partition map on a server that is short of CPU time, so that
 * several are written together. Every server reads the whole map after each write, so the many
 * small writes of a rebuild would otherwise cost more than its copying. It does no I/O.
 */
final class MapWriteThrottle {

  /** The period for each partition of the map, and each step of the stretch: up to about 1 s. */
  private static final long NANOS_PER_PARTITION = 100_000;

  private MapWriteThrottle() {}

  /**
   * The time until the next period begins. Hosts wait for a removal or a takeover, so those aren't
   * delayed. A removal may still have to wait for a delayed change of its own partition.
   */
  static Duration delay(
      PartitionState from, PartitionState to, int partitions, int stretch, long now) {
    boolean canWait =
        !from.isBlank()
            && to.primary().equals(from.primary())
            && to.inSync().containsAll(from.inSync())
            && !(to.inSync().equals(from.inSync()) && to.replicas().equals(from.replicas()));
    long period = NANOS_PER_PARTITION * partitions * (stretch - 1);
    return canWait && period > 0
        ? Duration.ofNanos(period - Math.floorMod(now, period))
        : Duration.ZERO;
  }
}
