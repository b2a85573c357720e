package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A block request that was forwarded to another server and awaits its answer. It completes the
 * request with that answer, or with CUT_OFF if the connection is lost.
 */
record PendingIo(BlockRequest request) implements PendingRequest {

  @Override
  public boolean isReplicated() {
    return request.isReplicated();
  }

  @Override
  public int cost() {
    return Math.max(request.bytesOut(), request.length());
  }

  @Override
  public int answerBytes() {
    return request.operation() == Operation.READ ? request.length() : 0;
  }

  @Override
  public @Nullable ByteBuf destination(int length) {
    if (length != answerBytes()) {
      return null;
    }
    return request.buffer().retainedSlice(request.index(), length).clear();
  }

  @Override
  public void answered(AnswerFrame answer) {
    IoStatus status = answer.status();
    ByteBuf data = answer.data();
    try {
      switch (request.operation()) {
        case READ -> {
          if (status == IoStatus.OK && data.readableBytes() != request.length()) {
            throw new MalformedFrameException(
                data.readableBytes() + " bytes where " + request.length() + " were asked for");
          }
        }
        case COMPARE_AND_WRITE -> request.setMismatchOffset(answer.detail());
        case WRITE -> request.setDurable(answer.detail() == AnswerFrame.DURABLE);
        case ALLOCATION -> request.setAllocated(BitSet.valueOf(data.nioBuffer()));
        default -> {}
      }
    } catch (MalformedFrameException e) {
      // The request is no longer pending, so no other code would complete it.
      request.end(IoStatus.CUT_OFF);
      throw e;
    } finally {
      data.release();
    }
    request.end(status);
  }

  @Override
  public void cutOff() {
    request.end(IoStatus.CUT_OFF);
  }
}
