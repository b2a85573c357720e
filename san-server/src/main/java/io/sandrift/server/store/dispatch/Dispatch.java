package io.sandrift.server.store.dispatch;

import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The places where the I/O of one store can run: the calling thread, an event loop's batch, or the
 * store's thread pools. Safe for all threads.
 */
public final class Dispatch {

  private static final Logger LOG = LoggerFactory.getLogger(Dispatch.class);

  /** As many as resyncs keep in flight. With fewer, a move gets no share of a busy disk. */
  private static final int COPY_THREADS = 16;

  private static final int MAX_WAITING_COPIES = 16 * 1024;

  private final IoDispatcher dispatcher;
  private final InlineIo inline;
  private final IoThreads ioThreads;
  private final MissedReads misses;
  private final DirectReads directReads;
  private final ExecutorService copyThreads =
      IoThreads.pool(
          "store-copy-", COPY_THREADS, COPY_THREADS, new ArrayBlockingQueue<>(MAX_WAITING_COPIES));

  /**
   * @param isIsolated whether a hang must stop only this store, and no event loop
   */
  public Dispatch(boolean isIsolated, int threads) {
    this.dispatcher = new IoDispatcher(isIsolated);
    this.inline = new InlineIo(isIsolated);
    this.ioThreads = new IoThreads(threads);
    this.misses = new MissedReads(inline, ioThreads, ioThreads::executeAtOnce, System::nanoTime);
    this.directReads = new DirectReads(inline);
  }

  public IoDispatcher dispatcher() {
    return dispatcher;
  }

  public InlineIo inline() {
    return inline;
  }

  public IoThreads ioThreads() {
    return ioThreads;
  }

  public MissedReads misses() {
    return misses;
  }

  public DirectReads directReads() {
    return directReads;
  }

  /** Threads for copying histories, so that client requests don't queue behind them. */
  public Executor copyThreads() {
    return copyThreads;
  }

  /** Runs work for a volume in a pool. The completion is called whatever happens. */
  public static void runAsync(
      VolumeId id, Executor threads, Supplier<IoStatus> work, IoCompletion completion) {
    try {
      threads.execute(() -> completion.done(Objects.requireNonNull(InlineIo.guarded(id, work))));
    } catch (RejectedExecutionException e) {
      // The store is closing, or the queue is full: the initiator tries again.
      completion.done(IoStatus.UNAVAILABLE);
    }
  }

  /** Accepts no more copies, and waits for those in progress. */
  public void endCopies() {
    copyThreads.shutdown();
    try {
      if (!copyThreads.awaitTermination(30, TimeUnit.SECONDS)) {
        LOG.warn("some copies were still in progress after 30 s; the disk may be failing");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
