package io.sandrift.server.scsi.sbc;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ResponseListener;

/**
 * The data sink for WRITE. It writes from the transport's buffers straight to the device as the
 * data arrive, and makes them durable if they must not stay in the write cache.
 */
final class WriteBlocks implements Execution.DataSink {

  private final BlockUnit unit;
  private final long start;
  private final long lengthBytes;
  private boolean isWrittenDurably;

  /** Writes from byte {@code start}. */
  WriteBlocks(BlockUnit unit, long start, long lengthBytes) {
    this.unit = unit;
    this.start = start;
    this.lengthBytes = lengthBytes;
  }

  @Override
  public void write(long offset, ByteBuf source, int index, int length, ResponseListener listener) {
    IoCompletion ended =
        status ->
            listener.done(status == IoStatus.OK ? Response.GOOD : unit.response(status, true));
    if (length == lengthBytes && unit.isUncached()) {
      isWrittenDurably = true;
      unit.device().writeDurably(start, source, index, length, ended);
    } else {
      unit.device().write(start + offset, source, index, length, ended);
    }
  }

  @Override
  public void finish(long received, ResponseListener listener) {
    // The cache may have been turned off and flushed while this write was in flight.
    if (!isWrittenDurably && unit.isUncached()) {
      unit.device()
          .flush(
              start, Math.max(1, received), status -> listener.done(unit.response(status, true)));
    } else {
      listener.done(Response.GOOD);
    }
  }
}
