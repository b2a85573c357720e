package io.sandrift.server.scsi.sbc;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ResponseListener;

/** The data sink for ORWRITE (SBC-3). It ORs each piece into the device's bytes as it arrives. */
final class OrBlocks implements Execution.DataSink {

  private final BlockUnit unit;
  private final long start;

  OrBlocks(BlockUnit unit, long start) {
    this.unit = unit;
    this.start = start;
  }

  @Override
  public void write(long offset, ByteBuf source, int index, int length, ResponseListener listener) {
    unit.device()
        .or(
            start + offset,
            source,
            index,
            length,
            status -> listener.done(unit.response(status, true)));
  }

  @Override
  public void finish(long received, ResponseListener listener) {
    if (unit.isUncached()) {
      unit.device().flush(status -> listener.done(unit.response(status, true)));
    } else {
      listener.done(Response.GOOD);
    }
  }
}
