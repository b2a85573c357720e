package io.sandrift.server.store.health;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures the latency and busy time of one disk. Reads, writes and syncs are timed separately, so
 * that many fast requests don't hide a few slow ones. Requests that the page cache answers at once
 * aren't timed. Safe for all threads.
 */
public final class DiskMeter {

  /** Longer reads and writes count as several accesses. */
  public static final int ACCESS_BYTES = 64 << 10;

  /** What a request waits for. */
  public enum Kind {
    READ,
    /** A write waits because the page cache accepts no more data for now. */
    WRITE,
    SYNC
  }

  /**
   * Totals for a set of requests.
   *
   * @param busyNanos the time in which any of them waited
   * @param waitedNanos the waits of all of them, also of those that haven't ended
   * @param requests those that have ended
   */
  public record Waits(long busyNanos, long waitedNanos, long requests) {
    public Waits minus(Waits earlier) {
      return new Waits(
          busyNanos - earlier.busyNanos,
          waitedNanos - earlier.waitedNanos,
          requests - earlier.requests);
    }

    public double meanMillis() {
      return waitedNanos / 1e6 / Math.max(1, requests);
    }
  }

  /**
   * The totals since the store was opened.
   *
   * @param readBytes that the page cache didn't have at once
   * @param writtenBytes whether they have reached the disk or not
   */
  public record Totals(
      long atNanos, Waits all, Map<Kind, Waits> kinds, long readBytes, long writtenBytes) {
    public Waits of(Kind kind) {
      return Objects.requireNonNull(kinds.get(kind));
    }
  }

  private static final class Queue {
    int waiting;
    long countedAt;
    long busyNanos;
    long waitedNanos;
    long requests;

    void change(int by, long now) {
      busyNanos += waiting > 0 ? now - countedAt : 0;
      waitedNanos += waiting * (now - countedAt);
      countedAt = now;
      waiting += by;
      requests += by < 0 ? 1 : 0;
    }

    Waits at(long now) {
      change(0, now);
      return new Waits(busyNanos, waitedNanos, requests);
    }
  }

  private final LongAdder readBytes = new LongAdder();
  private final LongAdder writtenBytes = new LongAdder();

  // Guarded by this.
  private final Queue all = new Queue();
  private final Map<Kind, Queue> queues = new EnumMap<>(Kind.class);

  static int accesses(int lengthBytes) {
    return Math.max(1, lengthBytes / ACCESS_BYTES);
  }

  public void begin(Kind kind) {
    change(kind, 1);
  }

  public void end(Kind kind) {
    change(kind, -1);
  }

  private synchronized void change(Kind kind, int by) {
    long now = System.nanoTime();
    all.change(by, now);
    queue(kind).change(by, now);
  }

  private Queue queue(Kind kind) {
    return queues.computeIfAbsent(kind, first -> new Queue());
  }

  public void read(int lengthBytes) {
    readBytes.add(lengthBytes);
  }

  public void wrote(int lengthBytes) {
    writtenBytes.add(lengthBytes);
  }

  public synchronized Totals totals() {
    long now = System.nanoTime();
    Map<Kind, Waits> kinds = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      kinds.put(kind, queue(kind).at(now));
    }
    return new Totals(now, all.at(now), kinds, readBytes.sum(), writtenBytes.sum());
  }
}
