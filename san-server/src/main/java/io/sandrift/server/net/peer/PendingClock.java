package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;

/** A {@link ClockFrame} that waits for its answer. */
record PendingClock(PeerClock clock, long askedNanos) implements PendingRequest {

  @Override
  public void answered(AnswerFrame answer) {
    try {
      ByteBuf data = answer.data();
      if (data.readableBytes() != ClockFrame.ANSWER_BYTES) {
        throw new MalformedFrameException("a reading of " + data.readableBytes() + " bytes");
      }
      clock.read(data.readLong(), data.readLong(), askedNanos);
    } finally {
      answer.release();
    }
  }

  @Override
  public void cutOff() {}

  @Override
  public int answerBytes() {
    return ClockFrame.ANSWER_BYTES;
  }
}
