package io.sandrift.server.target;

import java.util.function.Supplier;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import io.netty.channel.Channel;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.Future;
/**
 * Limits how many logins are in one step at a time; the others wait, oldest first. Without it, a storm of logins would
 * fill the queues of ZooKeeper and of the other servers, whose answers would all come too late. Safe for all threads.
 *
 * <p>A connection has at most one entry, so the limit of unfinished logins bounds the queue.
 */
final class LoginQueue {

  /** A slower step goes on without its turn: logins that wait for a dead server block no others. */
  static final Duration LONGEST_TURN = Duration.ofMillis(250);

  private final Set<Runnable> waiting = new LinkedHashSet<>();
  private int freeTurns;

  LoginQueue(int turns) { this.freeTurns = turns; }

  /**
   * Runs a step on the connection's event loop, now or in its turn. To be called on that loop.
   *
   * @return the step's result; fails if the connection is closed before its turn
   */
  <T> CompletableFuture<T> submit(Channel connection, Supplier<CompletableFuture<T>> step) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    Runnable grant = () -> turn.completeAsync(() -> null, connection.eventLoop());
    if (takeOrWait(grant)) {
      turn.complete(null);
    } else {
      connection.closeFuture().addListener(closed -> {
        if (stopWaiting(grant)) { turn.completeExceptionally(new ClosedChannelException()); }
      });
    }
    CompletableFuture<T> result = turn.thenCompose(granted -> step.get());
    turn.thenRun(() -> holdUntil(result, connection.eventLoop()));
    return result;
  }

  private void holdUntil(CompletableFuture<?> result, EventLoop loop) {
    Future<?> timer = loop.schedule(this::passOn, LONGEST_TURN.toMillis(), TimeUnit.MILLISECONDS);
    result.whenComplete((value, failure) -> {
      // Netty cancels no task that has begun, so the turn is passed on once.
      if (timer.cancel(false)) { passOn(); }
    });
  }

  private synchronized boolean takeOrWait(Runnable grant) {
    if (freeTurns == 0) {
      waiting.add(grant);
      return false;
    }
    freeTurns--;
    return true;
  }

  private synchronized boolean stopWaiting(Runnable grant) { return waiting.remove(grant); }

  private synchronized void passOn() {
    if (waiting.isEmpty()) {
      freeTurns++;
    } else {
      Runnable next = waiting.iterator().next();
      waiting.remove(next);
      next.run();
    }
  }
}
