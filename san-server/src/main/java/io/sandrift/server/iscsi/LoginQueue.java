package io.sandrift.server.iscsi;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.sandrift.load.fault.FaultHandler;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Limits how many logins the server works on at a time. Without it, a storm of logins would fill
 * the queues of ZooKeeper and of the other servers, whose answers would all come too late. Safe for
 * all threads.
 *
 * <p>Logins that are nearly done go first, then the newest. So a server that can't serve all in
 * time still finishes what it begins, and doesn't work on those that are about to time out.
 *
 * <p>A connection has at most one entry, so the limit of unfinished logins bounds the queue.
 */
final class LoginQueue {

  /** A slower step continues, but releases its slot: a hung volume must not block all logins. */
  static final Duration MAX_SLOT_TIME = Duration.ofSeconds(5);

  enum Step {
    /** Choosing the server for the login. */
    ROUTE,
    /** Opening its nexus, which ends the login. */
    OPEN
  }

  /** By rank, the lowest next. */
  private final NavigableMap<Long, Runnable> waiting = new TreeMap<>();

  private final AtomicLong arrivals = new AtomicLong();
  private final LoginWindow window = new LoginWindow();

  /**
   * Runs a step on the connection's event loop, now or in its turn. To be called on that loop.
   *
   * @return the step's result; fails if the connection is closed before its turn
   */
  <T> CompletableFuture<T> submit(
      Channel connection, Step step, Supplier<CompletableFuture<T>> work) {
    long arrival = arrivals.incrementAndGet();
    long rank = step == Step.OPEN ? arrival : Long.MAX_VALUE - arrival;
    CompletableFuture<Void> turn = new CompletableFuture<>();
    Runnable grant = () -> turn.completeAsync(() -> null, connection.eventLoop());
    if (takeOrWait(rank, grant)) {
      turn.complete(null);
    } else {
      connection
          .closeFuture()
          .addListener(
              closed -> {
                if (stopWaiting(rank)) {
                  turn.completeExceptionally(new ClosedChannelException());
                }
              });
    }
    CompletableFuture<T> result = turn.thenCompose(granted -> work.get());
    turn.thenRun(() -> holdUntil(result, step, connection.eventLoop()))
        .exceptionally(FaultHandler::endOfChain);
    return result;
  }

  private void holdUntil(CompletableFuture<?> result, Step step, EventLoop loop) {
    long began = System.nanoTime();
    Runnable end = () -> releaseSlot(step, Duration.ofNanos(System.nanoTime() - began));
    Future<?> timer =
        loop.schedule(FaultHandler.guarded(end), MAX_SLOT_TIME.toMillis(), TimeUnit.MILLISECONDS);
    result
        .whenComplete(
            (value, failure) -> {
              // Netty cancels no task that has begun, so the slot is released only once.
              if (timer.cancel(false)) {
                end.run();
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  private synchronized boolean takeOrWait(long rank, Runnable grant) {
    if (!window.take()) {
      waiting.put(rank, grant);
      return false;
    }

    return true;
  }

  private synchronized boolean stopWaiting(long rank) {
    return waiting.remove(rank) != null;
  }

  private synchronized void releaseSlot(Step step, Duration time) {
    if (step == Step.OPEN) {
      window.observe(time);
    }
    window.giveBack();
    while (!waiting.isEmpty() && window.take()) {
      waiting.pollFirstEntry().getValue().run();
    }
  }
}
