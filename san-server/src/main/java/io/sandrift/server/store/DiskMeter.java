package io.sandrift.server.store;

import java.util.concurrent.atomic.LongAdder;

/**
 * Times the requests that wait for one disk, and counts its work. What the page cache answers at
 * once isn't timed, and so costs nothing here. Safe for all threads.
 */
public final class DiskMeter {

  /** Longer reads and writes count as several accesses. */
  public static final int ACCESS_BYTES = 64 << 10;

  /**
   * The sums since the store was opened.
   *
   * @param busyNanos the time in which any request waited
   * @param waitedNanos the waits of all requests
   * @param reads accesses, like {@code writes}
   */
  public record Totals(
      long atNanos, long busyNanos, long waitedNanos, long requests, long reads, long writes) {}

  private final LongAdder reads = new LongAdder();
  private final LongAdder writes = new LongAdder();

  // Guarded by this.
  private int waiting;
  private long countedAt = System.nanoTime();
  private long busyNanos;
  private long waitedNanos;
  private long requests;

  static int accesses(int lengthBytes) {
    return Math.max(1, lengthBytes / ACCESS_BYTES);
  }

  synchronized void begin() {
    count();
    waiting++;
  }

  synchronized void end() {
    count();
    waiting--;
    requests++;
  }

  void read(int lengthBytes) {
    reads.add(accesses(lengthBytes));
  }

  void wrote(int lengthBytes) {
    writes.add(accesses(lengthBytes));
  }

  public synchronized Totals totals() {
    count();
    return new Totals(countedAt, busyNanos, waitedNanos, requests, reads.sum(), writes.sum());
  }

  private void count() {
    long now = System.nanoTime();
    busyNanos += waiting > 0 ? now - countedAt : 0;
    waitedNanos += waiting * (now - countedAt);
    countedAt = now;
  }
}
