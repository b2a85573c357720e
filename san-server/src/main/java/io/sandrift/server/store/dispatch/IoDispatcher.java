package io.sandrift.server.store.dispatch;

/**
 * Decides from recent latencies whether I/O runs on the calling thread or in a thread pool. The
 * class reads no clock: callers pass in durations. It is thread-safe without locks; a lost update
 * only costs a little accuracy.
 *
 * <pre>
 *            8 of 64 reads, or of 64 writes, are slow
 *   INLINE ─────────────────────────────────────────────────────────▶ POOLED
 *          ◀─────────────────────────────────────────────────────────
 *            at most 1 of 64 is slow, or that kind of call has stopped
 * </pre>
 *
 * <p>A call is slow if it takes so long that it must have waited for the disk, as the next one
 * probably will. A single slow call proves nothing, since a thread may be descheduled at any time.
 *
 * <p>Where the operating system reports that a read misses the page cache, only that read leaves
 * the calling thread, and its wait isn't timed.
 */
public final class IoDispatcher {

  /**
   * A read that takes longer than this has waited for a disk: well above a copy's time, well below
   * any disk's.
   */
  private static final long SLOW_READ_NANOS = 40_000;

  /**
   * A write goes to the page cache, and may wait for two things. One is other writers of the same
   * file or, for a new extent, of the index. That usually takes tens of microseconds, and more
   * threads would only slow it down, since each write would be handed over twice. The other is a
   * disk that doesn't keep up, which takes milliseconds.
   */
  private static final long SLOW_WRITE_NANOS = 1_000_000;

  /**
   * The time allowed for each byte on top of those limits. It equals 1 GB/s, far below the speed of
   * memory.
   */
  private static final long NANOS_PER_BYTE = 1;

  private static final int WINDOW = 64;
  private static final int MANY = 8;
  private static final int FEW = 1;

  /** After this many calls of one kind alone, the other kind no longer counts as slow. */
  private static final int GONE = 1024;

  /** After so many fast reads in a row, the next ones are taken to be cached, too. */
  static final int HITS_UNTIL_TRUST = 1024;

  private int hitsInARow;

  private final Kind reads = new Kind();
  private final Kind writes = new Kind();
  private final boolean alwaysAsks;

  public IoDispatcher() {
    this(false);
  }

  /**
   * @param alwaysAsks whether each read first checks that its data are cached
   */
  public IoDispatcher(boolean alwaysAsks) {
    this.alwaysAsks = alwaysAsks;
  }

  /**
   * Whether the next I/O runs on the calling thread. Reads and writes switch together, as both wait
   * for the same disk.
   */
  public boolean isInline() {
    return !reads.areSlow && !writes.areSlow;
  }

  /**
   * Whether a read should first check that its data are cached. The check costs a tenth of a short
   * read.
   */
  public boolean asksFirst() {
    return alwaysAsks || expectsMisses();
  }

  /** Whether a recent read has missed the cache. */
  public boolean expectsMisses() {
    return hitsInARow < HITS_UNTIL_TRUST;
  }

  /** Learns how long a read of {@code bytes} took, wherever it was done. */
  public void recordRead(long nanos, int bytes) {
    // A read that has asked first, and takes a little longer, has waited only for a processor.
    long limit = alwaysAsks ? SLOW_WRITE_NANOS : SLOW_READ_NANOS;
    boolean isSlow = nanos > limit + bytes * NANOS_PER_BYTE;
    if (isSlow) {
      hitsInARow = 0;
    } else if (expectsMisses()) {
      hitsInARow++;
    }
    reads.record(isSlow);
    writes.passed();
  }

  /** Learns how long it took to find that a read needs the disk, and to ask the disk for it. */
  public void recordMiss(long nanos) {
    hitsInARow = 0;
    reads.record(nanos > SLOW_WRITE_NANOS);
    writes.passed();
  }

  /** Learns how long a write of {@code bytes} took, wherever it was done. */
  public void recordWrite(long nanos, int bytes) {
    writes.record(nanos > SLOW_WRITE_NANOS + bytes * NANOS_PER_BYTE);
    reads.passed();
  }

  /**
   * Statistics for reads or for writes. They are separate, since one kind may be rare among many of
   * the other.
   */
  private static final class Kind {
    private volatile boolean areSlow;

    /** Calls since this kind was last evaluated. */
    private int calls;

    private int slowCalls;

    /** While this kind is slow: calls of the other kind since its last call. */
    private int others;

    private void record(boolean isSlow) {
      if (areSlow) {
        others = 0;
      }
      calls++;
      if (isSlow) {
        slowCalls++;
      }
      if (slowCalls >= MANY) {
        judge(true);
      } else if (calls >= WINDOW) {
        judge(areSlow && slowCalls > FEW);
      }
    }

    /** There was a call of the other kind. */
    private void passed() {
      if (areSlow) {
        others++;
        if (others >= GONE) {
          judge(false);
        }
      }
    }

    private void judge(boolean slow) {
      areSlow = slow;
      others = 0;
      calls = 0;
      slowCalls = 0;
    }
  }
}
