package io.sandrift.server.replication.ledger;

import io.sandrift.load.fault.FaultHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the callbacks that wait for a change of replica metadata to become durable, and calls them
 * with the result of the commit. Safe for all threads; they are notified with no lock held.
 */
final class CommitWaiters {

  private static final Logger LOG = LoggerFactory.getLogger(CommitWaiters.class);

  private final ArrayList<Consumer<Boolean>> waiting = new ArrayList<>();
  private int staged;

  synchronized void add(Consumer<Boolean> waiter) {
    waiting.add(waiter);
  }

  synchronized boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Assigns all current waiters to the next result. */
  synchronized void stage() {
    staged = waiting.size();
  }

  void answer(boolean isDurable) {
    for (Consumer<Boolean> waiter : takeStaged()) {
      try {
        waiter.accept(isDurable);
      } catch (RejectedExecutionException e) {
        LOG.debug("an event loop has ended while it waited for the ledger", e);
      } catch (RuntimeException e) {
        FaultHandler.report("A task that waited for the ledger", e);
      }
    }
  }

  private synchronized List<Consumer<Boolean>> takeStaged() {
    List<Consumer<Boolean>> taken = List.copyOf(waiting.subList(0, staged));
    waiting.subList(0, staged).clear();
    waiting.trimToSize();
    staged = 0;
    return taken;
  }
}
