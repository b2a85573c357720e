package io.sandrift.server.scsi.sbc;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ResponseListener;

/**
 * A data sink that fails its command with a given response. Unlike an immediate refusal, it has a
 * transfer length, which lets the transport report the residual (RFC 7143 clause 11.4.5).
 */
record RefusedData(Response refusal) implements Execution.DataSink {

  @Override
  public void write(long offset, ByteBuf source, int index, int length, ResponseListener listener) {
    listener.done(refusal);
  }

  @Override
  public void finish(long received, ResponseListener listener) {
    listener.done(refusal);
  }
}
