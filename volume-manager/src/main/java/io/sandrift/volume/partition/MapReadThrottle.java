package io.sandrift.volume.partition;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Rate-limits a server's reads of partition maps after their ZooKeeper watches have fired. No I/O;
 * safe for all threads.
 *
 * <p>The loss of a server changes hundreds of maps. If all servers read them at once, the takeovers
 * would wait behind those reads. So a few maps are read at once, and further maps at a steady rate.
 * Maps that would wait too long at that rate are read at a random time after the takeovers. The
 * rate is this server's share of the cluster's rate: one of three servers reads 80 maps at once,
 * and one of a hundred servers reads two.
 */
final class MapReadThrottle {

  /** The interval between two reads, over the whole cluster. */
  private static final long INTERVAL_NANOS = Duration.ofMillis(4).toNanos();

  /** For how long unused capacity accumulates as credit for a burst of reads. */
  private static final long CREDIT_NANOS = Duration.ofSeconds(1).toNanos();

  static final long TAKEOVERS_NANOS = Duration.ofSeconds(4).toNanos();
  static final long MAX_DELAY_NANOS = Duration.ofSeconds(10).toNanos();

  private final LongSupplier nanoTime;
  private final RandomGenerator random;
  private final Set<ServerId> seen = new HashSet<>();

  /**
   * The time slot of the last read. If it lies in the past, the difference is the unused credit.
   */
  private long lastSlotNanos;

  private int servers = 1;

  MapReadThrottle() {
    this(System::nanoTime, new SplittableRandom());
  }

  MapReadThrottle(LongSupplier nanoTime, RandomGenerator random) {
    this.nanoTime = nanoTime;
    this.random = random;
    this.lastSlotNanos = nanoTime.getAsLong() - CREDIT_NANOS;
  }

  /** Counts the servers of a map. A narrow volume has only a few of the cluster's. */
  synchronized void shareWith(Set<ServerId> ofMap) {
    seen.addAll(ofMap);
    shareAmong(seen.size());
  }

  /** Records that the cluster has at least this many servers. */
  synchronized void shareAmong(int atLeast) {
    servers = Math.max(servers, atLeast);
  }

  /** Returns the delay for one more read. */
  synchronized long nextDelayNanos() {
    long now = nanoTime.getAsLong();
    long delay = Math.max(lastSlotNanos - now, -CREDIT_NANOS) + servers * INTERVAL_NANOS;
    if (delay > TAKEOVERS_NANOS) {
      return random.nextLong(TAKEOVERS_NANOS, MAX_DELAY_NANOS);
    }
    lastSlotNanos = now + delay;
    return Math.max(0, delay);
  }
}
