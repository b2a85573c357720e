package io.sandrift.server.store;

import io.sandrift.server.block.LoopDiskCalls;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;

/**
 * Sends short reads to the disk as asynchronous direct I/O while nearly all of them miss the page
 * cache. Filling the cache costs more processor time than the rest of such a read. An event loop
 * submits the reads of one iteration together, and completes them itself. Some reads still go
 * through the cache: they warm it, and show when it becomes useful again. Safe for all threads; a
 * lost counter update costs only time.
 */
final class DirectReads {
  /** The cache counts as cold if at most {@link #FEW_HITS} of so many reads found their data. */
  static final int WINDOW = 256;

  private static final int FEW_HITS = WINDOW / 8;
  private static final int SAMPLE_EVERY = 16;

  /** A read, for which no call throws. */
  interface Read {
    /** Returns whether it has added itself to the queue. */
    boolean begin(AioQueue queue);

    void readThroughCache();
  }

  private final EventLoopBatches<Read> batches;

  private volatile boolean isCold;

  /** Until then reads use the cache, because a loop had no queue. */
  private volatile long retryAtNanos = System.nanoTime();

  private int tried;
  private int hits;
  private int offered;

  DirectReads(InlineIo inline) {
    this.batches =
        new EventLoopBatches<>(inline, this::begin, rest -> rest.forEach(Read::readThroughCache));
  }

  /** Learns whether a read found its data in the cache. */
  void tried(boolean isHit) {
    hits += isHit ? 1 : 0;
    if (++tried >= WINDOW || hits > FEW_HITS) {
      isCold = hits <= FEW_HITS;
      tried = 0;
      hits = 0;
    }
  }

  /** Learns that a read couldn't be done directly, so the next ones use the cache. */
  void failed() {
    tried(true);
  }

  boolean wantsNext() {
    return isCold
        && System.nanoTime() - retryAtNanos >= 0
        && LoopDiskCalls.ofThisThread() != null
        && ++offered % SAMPLE_EVERY != 0;
  }

  /** Only for a loop's thread. */
  void read(VolumeId volume, Read read) {
    batches.add(volume, read);
  }

  /** Submits the batch's reads. Those that it couldn't submit stay in the list. */
  private void begin(List<Read> batch) {
    AioQueue queue = AioQueue.ofThisThread();
    if (queue == null) {
      retryAtNanos = System.nanoTime() + AioQueue.RETRY_AFTER.toNanos();
    } else {
      batch.removeIf(read -> read.begin(queue));
      queue.submit();
    }
  }
}
