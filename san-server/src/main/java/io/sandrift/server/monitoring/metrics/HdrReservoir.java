package io.sandrift.server.monitoring.metrics;

import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * A Dropwizard reservoir that records every latency of the last ten sampling windows. It uses HDR
 * histograms with two significant digits, so the tail is as accurate as the median. Values are
 * nanoseconds, clamped to the range from 1 µs to 100 s.
 *
 * <p>{@link #update} is wait-free and allocates nothing, on any thread. {@link #endWindow} ends a
 * window; one thread calls it.
 */
final class HdrReservoir implements Reservoir {

  /** Number of windows in a snapshot. */
  private static final int WINDOWS = 10;

  private static final long MIN_NANOS = 1_000;
  private static final long MAX_NANOS = 100_000_000_000L;
  private static final int DIGITS = 2;

  private final Recorder recorder = new Recorder(MIN_NANOS, MAX_NANOS, DIGITS);

  /** The last windows, in a ring. Guarded by this. */
  private final Histogram[] windows = new Histogram[WINDOWS];

  private int endedWindows;

  HdrReservoir() {
    for (int i = 0; i < WINDOWS; i++) {
      windows[i] = recorder.getIntervalHistogram();
    }
  }

  @Override
  public void update(long nanos) {
    recorder.recordValue(Math.min(MAX_NANOS, Math.max(MIN_NANOS, nanos)));
  }

  /** Ends a window, and adds its values to {@code sum}. */
  synchronized void endWindow(Histogram sum) {
    int next = endedWindows++ % WINDOWS;
    windows[next] = recorder.getIntervalHistogram(windows[next]);
    sum.add(windows[next]);
  }

  /** An empty histogram that windows can be added to. */
  static Histogram empty() {
    return new Histogram(MIN_NANOS, MAX_NANOS, DIGITS);
  }

  @Override
  public int size() {
    return getSnapshot().size();
  }

  /** The values of the last ten windows that have ended. */
  @Override
  public synchronized Snapshot getSnapshot() {
    Histogram sum = empty();
    for (Histogram window : windows) {
      sum.add(window);
    }
    return new HdrSnapshot(sum);
  }
}
