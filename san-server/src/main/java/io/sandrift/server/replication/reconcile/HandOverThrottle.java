package io.sandrift.server.replication.reconcile;

import java.time.Duration;

/**
 * Limits how many primary roles a server hands over at once. Each handover stops its partition for
 * a moment, and costs both servers more than a hundred writes do. So handovers run in batches,
 * which are further apart while a server is short of CPU time. It does no I/O, and is used by one
 * thread.
 */
final class HandOverThrottle {
  static final int BATCH = 64;
  private static final long INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

  private long batchBeganAt;
  private int inBatch;

  /**
   * Whether another hand-over may begin now.
   *
   * @param stretch see {@link io.sandrift.server.net.peer.TimeoutStretch}
   */
  boolean admits(long now, int stretch) {
    if (inBatch == 0 || now - batchBeganAt >= INTERVAL_NANOS * stretch * stretch) {
      batchBeganAt = now;
      inBatch = 0;
    }
    if (inBatch == BATCH) {
      return false;
    }
    inBatch++;
    return true;
  }
}
