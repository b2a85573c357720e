package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.task.Worker;
import io.sandrift.server.hosting.snapshot.SnapshotIndexQueries.Share;
import io.sandrift.server.hosting.snapshot.SnapshotIndexQueries.Usage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Computes the space usage of snapshots, and shares or caches the result. The computation is
 * expensive, because it scans the store's whole index for a volume with its snapshots and clones.
 * Concurrent identical requests share one scan. A slow scan outlasts its callers' timeout, so its
 * result is kept for their next request. Safe for all threads.
 */
final class SnapshotSizeCache {

  private static final Duration SLOW = Duration.ofSeconds(5);

  /**
   * A slow scan's result is cached for this multiple of the scan's duration, which bounds the cost
   * of polling.
   */
  private static final int KEPT_FOR = 10;

  private final Worker threads;
  private final Function<Share, Usage> count;
  private final LongSupplier nanos;

  /** Guarded by this. */
  private final Map<Share, CompletableFuture<Usage>> counts = new HashMap<>();

  SnapshotSizeCache(Worker threads, Function<Share, Usage> count, LongSupplier nanos) {
    this.threads = threads;
    this.count = count;
    this.nanos = nanos;
  }

  synchronized CompletableFuture<Usage> of(Share share) {
    return counts.computeIfAbsent(share, first -> threads.submit(() -> count(share))).copy();
  }

  private Usage count(Share share) {
    long began = nanos.getAsLong();
    Duration took = Duration.ZERO;
    try {
      Usage usage = count.apply(share);
      took = Duration.ofNanos(nanos.getAsLong() - began);
      return usage;
    } finally {
      if (took.compareTo(SLOW) < 0) {
        forget(share);
      } else {
        threads.after(took.multipliedBy(KEPT_FOR), () -> forget(share));
      }
    }
  }

  private synchronized void forget(Share share) {
    counts.remove(share);
  }
}
