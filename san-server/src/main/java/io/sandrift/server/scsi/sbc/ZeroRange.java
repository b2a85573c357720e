package io.sandrift.server.scsi.sbc;

/** Makes a range read as zeros, and frees its space. */
final class ZeroRange extends SteppedWork {

  // A step can be large, because zeroing a whole unit changes only its index entry.
  private static final long STEP = 64L << 20;

  private final BlockUnit unit;
  private final long end;
  private long at;

  ZeroRange(BlockUnit unit, long start, long length) {
    super(unit.executor());
    this.unit = unit;
    this.at = start;
    this.end = start + length;
  }

  @Override
  protected boolean hasNext() {
    return at < end;
  }

  @Override
  protected void step() {
    // Steps end at multiples of the step size, so that no unit is zeroed in two parts.
    long next = Math.min(end, (at / STEP + 1) * STEP);
    long from = at;
    at = next;
    unit.device().zero(from, next - from, ending(unit, true));
  }
}
