package io.sandrift.server.scsi.sbc;

import io.sandrift.server.block.IoCompletion;

/**
 * The base class for commands that perform one write operation, and then a flush if the data must
 * be durable.
 */
abstract class WriteThenFlush extends SteppedWork {

  private final BlockUnit unit;
  private int stepsBegun;

  WriteThenFlush(BlockUnit unit) {
    super(unit.executor());
    this.unit = unit;
  }

  /** Begins the write; it ends with {@link #stepped} or {@link #failed}. */
  abstract void write();

  void flush(IoCompletion completion) {
    unit.device().flush(completion);
  }

  final BlockUnit unit() {
    return unit;
  }

  @Override
  protected final boolean hasNext() {
    // The cache may have been turned off and flushed while the write was in flight.
    return stepsBegun == 0 || (stepsBegun == 1 && unit.isUncached());
  }

  @Override
  protected final void step() {
    if (stepsBegun++ > 0) {
      flush(ending(unit, true));
    } else {
      write();
    }
  }
}
