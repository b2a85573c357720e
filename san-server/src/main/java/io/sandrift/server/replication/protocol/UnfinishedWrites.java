package io.sandrift.server.replication.protocol;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the writes that a secondary has received over one link (a replication session with its
 * primary), and that may not be on every replica yet. Its replica equals the primary's everywhere
 * else. Safe for all threads.
 */
final class UnfinishedWrites {

  /** A write that has been received. */
  static final class Received {
    private final long number;
    private final Range range;
    private boolean isStored;
    private boolean isDone;

    /** Used only by the thread that drives the replicas. */
    private @Nullable Consumer<Boolean> whenStored;

    private Received(long number, Range range) {
      this.number = number;
      this.range = range;
    }
  }

  /** Notices writes to a range that is being read. */
  static final class Watch {
    private final Range range;
    private volatile boolean isWritten;

    private Watch(Range range) {
      this.range = range;
    }

    boolean isWritten() {
      return isWritten;
    }
  }

  /** In order of arrival. */
  private final Queue<Received> writes = new ArrayDeque<>(2);

  private final List<Watch> watches = new ArrayList<>(0);

  /** All writes with smaller numbers have ended at the primary. */
  private long finished;

  /** Lists a write, before it is stored. */
  synchronized Received add(Message.Write write) {
    Received received = new Received(write.number(), write.range());
    writes.add(received);
    for (Watch watch : watches) {
      if (watch.range.overlaps(write.range())) {
        watch.isWritten = true;
      }
    }
    finishBefore(write.finished());
    return received;
  }

  /** The store has ended a write. */
  void stored(Received write, boolean isDone) {
    synchronized (this) {
      write.isStored = true;
      write.isDone = isDone;
      finishBefore(finished);
    }
    if (write.whenStored != null) {
      write.whenStored.accept(isDone);
    }
  }

  /** Tells whether a write has succeeded, once it has ended. One that isn't listed hasn't. */
  void whenStored(long number, Consumer<Boolean> then) {
    Received write = find(number);
    if (write == null || write.whenStored != null) {
      then.accept(false);
    } else if (write.isStored) {
      then.accept(write.isDone);
    } else {
      write.whenStored = then;
    }
  }

  private synchronized @Nullable Received find(long number) {
    for (Received write : writes) {
      if (write.number == number) {
        return write;
      }
    }
    return null;
  }

  /** A write that has finished out of order stays listed a little longer, which does no harm. */
  synchronized void finishBefore(long number) {
    finished = Math.max(finished, number);
    while (!writes.isEmpty() && writes.element().isStored && writes.element().number < finished) {
      writes.remove();
    }
  }

  /** The ranges in which this replica may differ from another. */
  synchronized List<Range> ranges() {
    return writes.stream().map(write -> write.range).toList();
  }

  synchronized boolean overlaps(Range range) {
    for (Received write : writes) {
      if (write.range.overlaps(range)) {
        return true;
      }
    }
    return false;
  }

  synchronized Watch watch(Range range) {
    Watch watch = new Watch(range);
    watches.add(watch);
    return watch;
  }

  synchronized void end(Watch watch) {
    watches.remove(watch);
  }
}
