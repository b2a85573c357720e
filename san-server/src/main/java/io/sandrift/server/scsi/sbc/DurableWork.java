package io.sandrift.server.scsi.sbc;

/**
 * Runs a multi-step change of blocks, such as WRITE SAME or UNMAP, and then flushes if the change
 * must not stay in the write cache.
 */
final class DurableWork extends WriteThenFlush {

  private final SteppedWork change;
  private boolean begun;

  DurableWork(BlockUnit unit, SteppedWork change) {
    super(unit);
    this.change = change;
  }

  @Override
  void write() {
    begun = true;
    change.begin(
        response -> {
          if (response.isSuccess()) {
            stepped();
          } else {
            failed(response);
          }
        });
  }

  @Override
  protected void release() {
    if (!begun) {
      change.release();
    }
  }

  @Override
  public void stop() {
    super.stop();
    change.stop();
  }
}
