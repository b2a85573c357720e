package io.sandrift.server.store.dispatch;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The thread pools that do the blocking I/O of one disk. Idle threads exit. Safe for all threads.
 */
public final class IoThreads implements Executor {

  /**
   * How much I/O may wait for a thread; more of it is answered with UNAVAILABLE, and the initiator
   * retries.
   */
  private static final int MAX_WAITING_IO = 16 * 1024;

  static final int MAX_EXTRA_THREADS = 64;

  private final ThreadPoolExecutor usual;
  private final ThreadPoolExecutor extra;

  IoThreads(int count) {
    this.usual = pool("store-io-", count, count, new ArrayBlockingQueue<>(MAX_WAITING_IO));
    this.extra = pool("store-io-x", 0, MAX_EXTRA_THREADS, new SynchronousQueue<>());
    extra.setRejectedExecutionHandler((work, full) -> usual.execute(work));
  }

  /**
   * @param prefix short, since diagnosis tells threads apart by the 15 characters that Linux keeps
   */
  public static ThreadPoolExecutor pool(
      String prefix, int least, int most, BlockingQueue<Runnable> queue) {
    AtomicInteger started = new AtomicInteger();
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            least,
            most,
            10,
            TimeUnit.SECONDS,
            queue,
            work -> {
              Thread thread = new Thread(work, prefix + started.incrementAndGet());
              thread.setDaemon(true);
              return thread;
            });
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  @Override
  public void execute(Runnable work) {
    usual.execute(work);
  }

  /** Skips the queue, for the reads of a slow disk. */
  void executeAtOnce(Runnable work) {
    extra.execute(work);
  }

  public void shutdown() {
    usual.shutdown();
    extra.shutdown();
  }

  /** Returns false if some work hasn't ended in time. */
  public boolean awaitEnd(long seconds) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    return usual.awaitTermination(seconds, TimeUnit.SECONDS)
        && extra.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS);
  }
}
