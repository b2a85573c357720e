package io.sandrift.server.store.dispatch;

import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Completes reads that have missed the page cache, with few threads. The kernel has already
 * requested their data from the disk. So one thread can wait for all short misses of an event
 * loop's iteration: it waits for the newest, and then finds most of the others cached. Only those
 * that are still missing get threads of their own; on a slow disk, every read does. Safe for all
 * threads.
 */
public final class MissedReads {

  /**
   * For longer reads the copy costs more than the hand-off, so they are better done in parallel.
   */
  public static final int MAX_BYTES = 64 << 10;

  /** After longer waits there are no batches, since they would hold finished reads back. */
  static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** The queue of a SATA SSD. */
  public static final int QUICK_DEPTH = 32;

  /** A long wait adds so much to the disk's slowness, and a short one takes 1 from it. */
  private static final int LONG_WAIT = 2;

  private static final int MAX_SLOWNESS = 3 * LONG_WAIT;

  /** A read, which one of these calls ends. None throws. */
  public interface Read {
    boolean isLong();

    /** Returns false, and doesn't end the read, if it would have to wait. */
    boolean readCached();

    /** Returns false if the cache is known to have had the data. */
    boolean readWaiting();

    void refuse();
  }

  private final EventLoopBatches<Read> batches;
  private final Executor threads;
  private final Executor atOnce;
  private final LongSupplier nanoTime;

  /** Grows with long waits, and shrinks with short ones. A lost update costs only time. */
  private volatile int slowness;

  /**
   * @param atOnce for a slow disk's short reads. In a queue they would hold up its writes, and a
   *     cache that is short of memory would drop their data before their turn, so each would be
   *     read twice.
   */
  MissedReads(InlineIo inline, Executor threads, Executor atOnce, LongSupplier nanoTime) {
    this.batches = new EventLoopBatches<>(inline, batch -> {}, this::handOver);
    this.threads = threads;
    this.atOnce = atOnce;
    this.nanoTime = nanoTime;
  }

  /** Takes a read that has just missed the cache. */
  public void read(VolumeId volume, Read read) {
    if (read.isLong()) {
      readAlone(read);
    } else {
      batches.add(volume, read);
    }
  }

  /** One long wait proves nothing, since a thread may be descheduled at any time. */
  public boolean isDiskQuick() {
    return slowness <= LONG_WAIT;
  }

  /** How many reads the disk serves side by side. */
  public int usefulDepth() {
    return isDiskQuick() ? QUICK_DEPTH : 1;
  }

  private void handOver(List<Read> reads) {
    if (isDiskQuick()) {
      execute(threads, () -> serve(reads), reads);
    } else {
      reads.forEach(this::readAlone);
    }
  }

  private void serve(List<Read> reads) {
    int newest = reads.size() - 1;
    await(reads.get(newest));
    for (Read read : reads.subList(0, newest)) {
      if (!read.readCached()) {
        readAlone(read);
      }
    }
  }

  /** Gives a read a thread of its own. */
  public void readAlone(Read read) {
    execute(isDiskQuick() || read.isLong() ? threads : atOnce, () -> await(read), List.of(read));
  }

  private void await(Read read) {
    long began = nanoTime.getAsLong();
    if (read.readWaiting()) {
      int change = nanoTime.getAsLong() - began > QUICK_NANOS ? LONG_WAIT : -1;
      slowness = Math.max(0, Math.min(MAX_SLOWNESS, slowness + change));
    }
  }

  private static void execute(Executor threads, Runnable work, List<Read> reads) {
    try {
      threads.execute(work);
    } catch (RejectedExecutionException | OutOfMemoryError noThread) {
      reads.forEach(Read::refuse);
    }
  }
}
