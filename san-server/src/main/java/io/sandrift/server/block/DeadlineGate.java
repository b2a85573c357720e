package io.sandrift.server.block;

import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Enforces the deadlines of writes, so that a delayed write can't land after its host has timed it
 * out and has read or written the same blocks again. Once a write's deadline has passed, one of
 * these holds:
 *
 * <ul>
 *   <li>It hasn't come here yet, and is refused when it does.
 *   <li>It has ended.
 *   <li>It is still in flight, and all reads and writes of its partition are refused until it ends.
 *       Secondaries may answer reads for {@link #READ_LEASE_NANOS} longer.
 * </ul>
 *
 * <p>A refused request ends with UNAVAILABLE, and is sent again if its host is still there. Safe
 * for all threads.
 */
public final class DeadlineGate implements Stage {

  /** Deadlines are rounded down to a multiple of this (0.27 s), so that writes share counters. */
  static final long STEP_NANOS = 1L << 28;

  /**
   * The maximum time for which a primary grants a read lease, including a margin for a slow clock.
   */
  public static final long READ_LEASE_NANOS = Duration.ofMillis(1500).toNanos();

  private final StripeLayout layout;
  private final LongSupplier nanoClock;
  private final Stage next;

  /** For each partition. Each is replaced as a whole. */
  private final AtomicReferenceArray<List<DeadlineBatch>> batches;

  DeadlineGate(StripeLayout layout, LongSupplier nanoClock, Stage next) {
    this.layout = layout;
    this.nanoClock = nanoClock;
    this.next = next;
    this.batches = new AtomicReferenceArray<>(layout.partitions());
    for (int i = 0; i < batches.length(); i++) {
      batches.setPlain(i, List.of());
    }
  }

  @Override
  public void submit(BlockRequest request) {
    if (request.operation() == Operation.FLUSH) {
      next.submit(request);
      return;
    }
    boolean isInOneUnit = request.operation().concernsBytes();
    int partition = layout.partitionOf(request.unit());
    DeadlineBatch batch = null;
    if (request.deadlineNanos() != BlockRequest.NO_DEADLINE) {
      batch = batch(partition, request.deadlineNanos() & -STEP_NANOS);
      // Count first, then read the clock: this thread may be paused between any two lines.
      batch.inFlight.incrementAndGet();
      request.onEnd(batch);
    }
    long now = nanoClock.getAsLong();
    if ((batch != null && batch.isOverdue(now))
        || (isInOneUnit ? hasOverdue(partition, now) : hasOverdueAnywhere(now))) {
      request.setLate(true);
      request.end(IoStatus.UNAVAILABLE);
    } else {
      next.submit(request);
    }
  }

  boolean hasOverdue(int partition) {
    return hasOverdue(partition, nanoClock.getAsLong());
  }

  private boolean hasOverdueAnywhere(long now) {
    return IntStream.range(0, batches.length()).anyMatch(partition -> hasOverdue(partition, now));
  }

  private boolean hasOverdue(int partition, long now) {
    List<DeadlineBatch> all = batches.get(partition);
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).isOverdue(now)) {
        return true;
      }
    }
    return false;
  }

  private DeadlineBatch batch(int partition, long due) {
    while (true) {
      List<DeadlineBatch> known = batches.get(partition);
      for (int i = known.size() - 1; i >= 0; i--) {
        if (known.get(i).due == due) {
          return known.get(i);
        }
      }
      long now = nanoClock.getAsLong();
      DeadlineBatch added = new DeadlineBatch(due);
      List<DeadlineBatch> changed = new ArrayList<>(known);
      changed.removeIf(batch -> now - batch.due >= 0 && batch.inFlight.get() == 0);
      changed.add(added);
      if (batches.compareAndSet(partition, known, changed)) {
        return added;
      }
    }
  }

  /** The writes to one partition that have the same deadline. */
  private static final class DeadlineBatch implements EndListener {

    private final long due;
    private final AtomicInteger inFlight = new AtomicInteger();

    DeadlineBatch(long due) {
      this.due = due;
    }

    boolean isOverdue(long now) {
      return now - due >= 0 && inFlight.get() > 0;
    }

    @Override
    public void ended(BlockRequest request, IoStatus status) {
      inFlight.decrementAndGet();
      request.end(status);
    }
  }
}
