package io.sandrift.server.monitoring.waits;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.store.health.RequestLatencies;
import io.sandrift.volume.catalog.VolumeId;

/**
 * Measures disk latency by timing the store's first requests in each sampling window. Timing all of
 * them would cost a fast server too much. Safe for all threads.
 */
final class DiskProbe implements RequestLatencies.Listener {

  private static final int REQUESTS = 256;

  private final RequestLatencies times;

  // Guarded by this.
  private boolean isListening;
  private long beganNanos;
  private long endedNanos;
  private int count;
  private long nanos;

  /**
   * @param inStore the mean number of requests in the store meanwhile
   */
  record Result(double meanSeconds, double inStore) {}

  DiskProbe(RequestLatencies times) {
    this.times = times;
  }

  /** Returns what the last window showed, and begins the next. */
  synchronized Result endWindow() {
    long now = System.nanoTime();
    long listened = Math.max(1, (isListening ? now : endedNanos) - beganNanos);
    Result result = new Result(count == 0 ? 0 : nanos / 1e9 / count, (double) nanos / listened);
    beganNanos = now;
    count = 0;
    nanos = 0;
    if (!isListening) {
      isListening = true;
      times.add(this);
    }
    return result;
  }

  @Override
  public synchronized void served(VolumeId lineage, BlockRequest request, long took) {
    if (isListening) {
      nanos += Math.min(ServerProbes.MAX_NANOS, took);
      if (++count == REQUESTS) {
        isListening = false;
        endedNanos = System.nanoTime();
        times.remove(this);
      }
    }
  }

  /** No client waits for a rebuild or a move. */
  @Override
  public void copied(int bytes, long took) {}
}
