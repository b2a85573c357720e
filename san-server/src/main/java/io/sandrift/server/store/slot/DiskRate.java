package io.sandrift.server.store.slot;

import java.time.Duration;

/**
 * Estimates how many write requests a second a disk completes, from recent writeback batches. Pure.
 * Used by one thread.
 */
final class DiskRate {
  /** The weight that is left to the past at each batch. */
  private static final double DECAY = 0.98;

  // Until it is measured: a modest SSD.
  private double requests = 4000;
  private double nanos = 200e6;

  void record(int batchRequests, long batchNanos) {
    requests = requests * DECAY + batchRequests;
    nanos = nanos * DECAY + batchNanos;
  }

  long requestsIn(Duration time) {
    return (long) (time.toNanos() * requests / nanos);
  }
}
