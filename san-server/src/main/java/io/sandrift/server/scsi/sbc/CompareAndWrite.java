package io.sandrift.server.scsi.sbc;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.scsi.task.Response;

/**
 * Executes COMPARE AND WRITE once its data have arrived: first the bytes to compare, then the bytes
 * to write.
 */
final class CompareAndWrite extends WriteThenFlush {

  private final long start;
  private final int length;
  private final ByteBuf data;

  CompareAndWrite(BlockUnit unit, long start, int length, ByteBuf data) {
    super(unit);
    this.start = start;
    this.length = length;
    this.data = data;
  }

  @Override
  void write() {
    unit()
        .device()
        .compareAndWrite(
            start,
            data,
            0,
            length,
            (request, status) -> {
              if (status == IoStatus.MISCOMPARE) {
                failed(unit().miscompare(request.mismatchOffset()));
                return;
              }
              Response response = unit().response(status, true);
              if (response.isSuccess()) {
                stepped();
              } else {
                failed(response);
              }
            });
  }

  /** BUSY would say that nothing was done, and the host's repetition could find its own write. */
  @Override
  void flush(IoCompletion completion) {
    unit()
        .device()
        .flush(
            start,
            length,
            status -> completion.done(status == IoStatus.UNAVAILABLE ? IoStatus.IN_DOUBT : status));
  }

  @Override
  protected void release() {
    data.release();
  }
}
