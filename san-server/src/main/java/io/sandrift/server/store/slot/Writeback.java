package io.sandrift.server.store.slot;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes dirty pages back to the disk steadily, so that a flush has little left to do. Linux by
 * itself waits for 30 s or until a tenth of the memory is dirty, and a flush of scattered writes
 * can then outlast the initiator's timeout. Safe for all threads; one of them runs it.
 *
 * <p>Writes may outrun the disk until the backlog would take the flush target to write. Then they
 * are throttled to the disk's speed.
 */
public final class Writeback implements Runnable {
  /** Fewer requests than this are left to the next flush. */
  static final int MIN_BACKLOG = 1024;

  /** Enough to fill a disk's queue. */
  private static final int MIN_BATCH = 32;

  /** Short, since reads and flushes queue behind a batch. */
  private static final Duration BATCH_TIME = Duration.ofMillis(25);

  /** Minimum time from one sweep to the next, so that neighbouring writes go together. */
  private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** So that a held write never looks like a disk that hangs. */
  private static final long MAX_HOLD_MILLIS = 200;

  private record Region(ExtentFile file, long position) {}

  private record Held(int requests, CompletableFuture<Boolean> turn) {}

  private final Duration flushTarget;
  private final Consumer<Exception> onFailure;
  private final List<WritebackEstimate> files = new CopyOnWriteArrayList<>();
  private final AtomicLong backlog = new AtomicLong();
  private final Queue<Held> held = new ConcurrentLinkedQueue<>();
  private volatile long maxBacklog;
  private volatile @Nullable Thread thread;
  private volatile boolean isStopped;

  // Owned by the thread.
  private final DiskRate rate = new DiskRate();
  private final List<Region> batch = new ArrayList<>();
  private int batchRequests;
  private long cooled = System.nanoTime();

  /**
   * @param onFailure told when the disk has refused data; writeback ends then
   */
  public Writeback(Duration flushTarget, Consumer<Exception> onFailure) {
    this.flushTarget = flushTarget;
    this.onFailure = onFailure;
    this.maxBacklog = allowedBacklog();
  }

  /** Looks after a file from now on. It must stay open until {@link #run} has returned. */
  public WritebackEstimate add(ExtentFile file) {
    WritebackEstimate regions = new WritebackEstimate(file, this::count);
    files.add(regions);
    return regions;
  }

  /** Whether writes are to be {@linkplain #hold held}. */
  public boolean isBehind() {
    return backlog.get() > maxBacklog && !isStopped;
  }

  /**
   * @param begin starts the write when it is its turn; must not block
   */
  public void hold(int lengthBytes, Runnable begin) {
    Held write = new Held(WritebackEstimate.requestsFor(lengthBytes), new CompletableFuture<>());
    held.add(write);
    write
        .turn
        .completeOnTimeout(false, MAX_HOLD_MILLIS, TimeUnit.MILLISECONDS)
        .thenAccept(
            wasReleased -> {
              if (!wasReleased) {
                held.remove(write);
              }
              begin.run();
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  @Override
  public void run() {
    thread = Thread.currentThread();
    long swept = System.nanoTime();
    try {
      while (!isStopped) {

        if (backlog.get() < MIN_BACKLOG) {
          LockSupport.park();
          swept = System.nanoTime();
        } else {
          sleepUntil(swept + SWEEP_NANOS);
          swept = System.nanoTime();
          coolIfDue();
          sweep();
        }
      }
    } catch (IOException | RuntimeException e) {
      isStopped = true;
      onFailure.accept(e);
      FaultHandler.reportIfBug("Writing cached data back", e);
    }
  }

  /** Has {@link #run} return after the batch in progress. */
  public void stop() {
    isStopped = true;
    LockSupport.unpark(thread);
  }

  /** Goes once over all files. */
  void sweep() throws IOException {
    for (WritebackEstimate dirty : files) {
      for (int region = 0;
          region < WritebackEstimate.REGIONS && !dirty.isClean() && !isStopped;
          region++) {
        int requests = dirty.isHot(region) && !isBehind() ? 0 : dirty.take(region);
        if (requests > 0) {
          batch.add(new Region(dirty.file(), (long) region * WritebackEstimate.REGION_BYTES));
          batchRequests += requests;
          if (batchRequests
              >= Math.max(MIN_BATCH, Math.min(MIN_BACKLOG, rate.requestsIn(BATCH_TIME)))) {
            writeBatch();
          }
        }
      }
    }
    if (!batch.isEmpty()) {
      writeBatch();
    }
  }

  private void writeBatch() throws IOException {
    long began = System.nanoTime();
    for (Region region : batch) {
      region.file.startWriteback(region.position, WritebackEstimate.REGION_BYTES);
    }
    for (Region region : batch) {
      region.file.awaitWriteback(region.position, WritebackEstimate.REGION_BYTES);
    }
    if (batchRequests >= MIN_BATCH) {
      rate.record(batchRequests, System.nanoTime() - began);
      maxBacklog = allowedBacklog();
    }
    release(isBehind() ? batchRequests / 2 : Integer.MAX_VALUE);
    batch.clear();
    batchRequests = 0;
    coolIfDue();
  }

  private void coolIfDue() {
    long elapsed = System.nanoTime() - cooled;
    if (elapsed >= WritebackEstimate.HALF_LIFE_NANOS) {
      files.forEach(WritebackEstimate::cool);
      cooled += elapsed - elapsed % WritebackEstimate.HALF_LIFE_NANOS;
    }
  }

  /**
   * Half of the target is left for the file system's own records and for errors of the estimate.
   */
  private long allowedBacklog() {
    return Math.max(2 * MIN_BACKLOG, rate.requestsIn(flushTarget) / 2);
  }

  private void release(int requests) {
    for (int left = requests; left > 0; ) {
      Held write = held.poll();
      if (write == null) {
        return;
      }
      write.turn.complete(true);
      left -= write.requests;
    }
  }

  private void sleepUntil(long end) {
    while (end - System.nanoTime() > 0 && !isStopped && !isBehind()) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }

  private void count(int change) {
    long before = backlog.getAndAdd(change);
    long after = before + change;
    if ((before < MIN_BACKLOG && after >= MIN_BACKLOG)
        || (before <= maxBacklog && after > maxBacklog)) {
      LockSupport.unpark(thread);
    }
  }
}
