package io.sandrift.server.store.dispatch;

import io.sandrift.server.block.LoopDiskCalls;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;

/**
 * Sends short reads to the disk as asynchronous direct I/O while nearly all of them miss the page
 * cache. Filling the cache costs more processor time than the rest of such a read. An event loop
 * submits the reads of one iteration together, and completes them itself. The reads that the {@link
 * CacheSampler} picks still go through the cache. Safe for all threads.
 */
public final class DirectReads {
  /** A read, for which no call throws. */
  public interface Read {
    /** Returns whether it has added itself to the queue. */
    boolean begin(AioQueue queue);

    void readThroughCache();
  }

  private final EventLoopBatches<Read> batches;

  private final CacheSampler sampler = new CacheSampler();

  /** Until then reads use the cache, because a loop had no queue. */
  private volatile long retryAtNanos = System.nanoTime();

  DirectReads(InlineIo inline) {
    this.batches =
        new EventLoopBatches<>(inline, this::begin, rest -> rest.forEach(Read::readThroughCache));
  }

  /** Learns whether a read found its data in the cache. */
  public void tried(boolean isHit) {
    sampler.tried(isHit);
  }

  /** Learns that a read couldn't be done directly, so the next ones use the cache. */
  public void failed() {
    tried(true);
  }

  public boolean wantsNext() {
    if (!sampler.isCold() || LoopDiskCalls.ofThisThread() == null) {
      return false;
    }
    long now = System.nanoTime();
    return now - retryAtNanos >= 0 && !sampler.picksNext(now);
  }

  /** Only for a loop's thread. */
  public void read(VolumeId volume, Read read) {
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
