package io.sandrift.server.scsi.sbc;

import io.sandrift.server.block.AllocationRun;
import io.sandrift.server.block.IoStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * Makes a range read as zeros, and frees its space. In a long range it first looks up which parts
 * are allocated, and skips the others, since hosts discard whole thin volumes. The partitions'
 * primaries answer that lookup under the same conditions as a read: only with a valid lease, and
 * not while a write is overdue.
 */
final class ZeroRange extends SteppedWork {

  // A step can be large, because zeroing a whole unit changes only its index entry.
  private static final long STEP = 64L << 20;

  private record Part(long from, long to) {}

  private final BlockUnit unit;
  private final long end;

  /** What is left to zero before {@link #at}, a step for each. */
  private final Deque<Part> parts = new ArrayDeque<>();

  private long at;

  ZeroRange(BlockUnit unit, long start, long length) {
    super(unit.executor());
    this.unit = unit;
    this.at = start;
    this.end = start + length;
    if (length < STEP) {
      advance(new AllocationRun(true, length));
    }
  }

  @Override
  protected boolean hasNext() {
    return at < end || !parts.isEmpty();
  }

  @Override
  protected void step() {
    Part part = parts.poll();
    if (part == null) {
      unit.device().allocations(at, end - at, this::found);
    } else {
      unit.device().zero(part.from(), part.to() - part.from(), ending(unit, true));
    }
  }

  private void found(IoStatus status, Iterator<AllocationRun> runs) {
    if (status == IoStatus.OK) {
      runs.forEachRemaining(this::advance);
    }
    ending(unit, true).done(status);
  }

  private void advance(AllocationRun run) {
    long from = at;
    at += run.length();
    while (run.allocated() && from < at) {
      // Steps end at multiples of the step size, so that no unit is zeroed in two parts.
      long to = Math.min(at, (from / STEP + 1) * STEP);
      boolean sharesStep = !parts.isEmpty() && parts.getLast().from() / STEP == from / STEP;
      parts.add(new Part(sharesStep ? parts.removeLast().from() : from, to));
      from = to;
    }
  }
}
