package io.sandrift.server.replication.protocol;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Exclusive locks on byte ranges of one partition, which order overlapping writes, resync copies
 * and repairs. A request that overlaps a held or queued range waits in FIFO order.
 */
final class RangeLocks {

  /** A lock on a range, held or awaited. */
  static final class Hold {
    final Range range;
    private final Consumer<Hold> then;

    Hold(Range range, Consumer<Hold> then) {
      this.range = range;
      this.then = then;
    }
  }

  private final List<Hold> taken = new ArrayList<>(0);
  private final List<Hold> waiting = new ArrayList<>();

  /**
   * Locks that are granted, but whose callbacks haven't run. A queue, since each callback may
   * release another lock, thousands deep.
   */
  private final Queue<Hold> next = new ArrayDeque<>(1);

  private boolean isTelling;

  /**
   * Locks a range.
   *
   * @param then gets the lock once it is granted, perhaps before this returns
   */
  void take(Range range, Consumer<Hold> then) {
    Hold hold = new Hold(range, then);
    if (isFree(range, waiting.size())) {
      taken.add(hold);
      then.accept(hold);
    } else {
      waiting.add(hold);
    }
  }

  /** Releases a lock, and lets its waiters continue. */
  void release(Hold hold) {
    if (!taken.remove(hold)) {
      return;
    }

    for (int i = 0; i < waiting.size(); i++) {
      Hold waiter = waiting.get(i);
      if (waiter.range.overlaps(hold.range) && isFree(waiter.range, i)) {
        waiting.remove(i--);
        taken.add(waiter);
        next.add(waiter);
      }
    }
    if (!isTelling) {
      isTelling = true;
      try {
        for (Hold waiter = next.poll(); waiter != null; waiter = next.poll()) {
          waiter.then.accept(waiter);
        }
      } finally {
        isTelling = false;
      }
    }
  }

  /** Drops all locks, and lets all waiters continue. */
  void releaseAll() {
    while (!taken.isEmpty()) {
      release(taken.get(0));
    }
  }

  /** The ranges locked now. */
  List<Range> taken() {
    return taken.stream().map(hold -> hold.range).toList();
  }

  private boolean isFree(Range range, int before) {
    for (Hold hold : taken) {
      if (hold.range.overlaps(range)) {
        return false;
      }
    }
    for (int i = 0; i < before; i++) {
      if (waiting.get(i).range.overlaps(range)) {
        return false;
      }
    }
    return true;
  }
}
