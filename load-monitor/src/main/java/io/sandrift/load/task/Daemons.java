package io.sandrift.load.task;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates named daemon threads and thread pools. Most background work belongs on a {@link Worker}
 * instead.
 */
public final class Daemons {

  private Daemons() {}

  /** Starts a thread for one task that blocks. */
  public static Thread start(String name, Runnable task) {
    Thread thread = named(name, 1).newThread(task);
    thread.start();
    return thread;
  }

  /** Threads that end when they are idle. Further tasks are rejected while the queue is full. */
  public static ThreadPoolExecutor pool(String name, int threads, int mostWaiting) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(mostWaiting),
            named(name, threads));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Numbers the threads, if there are several. */
  public static ThreadFactory named(String name, int threads) {
    AtomicInteger started = new AtomicInteger();
    return task -> {
      Thread thread =
          new Thread(task, threads == 1 ? name : name + "-" + started.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }
}
