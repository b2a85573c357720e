package io.sandrift.server.scsi.sbc;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.ResponseListener;

/**
 * The data sink for WRITE AND VERIFY. It writes each piece and, with BYTCHK 01b, reads it back and
 * compares it. The command ends when all data are durable.
 */
final class WriteAndVerify implements Execution.DataSink {

  private final BlockUnit unit;
  private final long start;
  private final boolean compares;

  WriteAndVerify(BlockUnit unit, long start, boolean compares) {
    this.unit = unit;
    this.start = start;
    this.compares = compares;
  }

  @Override
  public void write(long offset, ByteBuf source, int index, int length, ResponseListener listener) {
    unit.device()
        .write(
            start + offset,
            source,
            index,
            length,
            status -> {
              if (status == IoStatus.OK && compares) {
                CompareBlocks.compare(unit, start, offset, source, index, length, listener);
              } else {
                listener.done(unit.response(status, true));
              }
            });
  }

  @Override
  public void finish(long received, ResponseListener listener) {
    unit.device().flush(status -> listener.done(unit.response(status, true)));
  }
}
