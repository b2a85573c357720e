package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;

/**
 * A request for a reading of another server's clock ({@link ClockFrame}) that awaits its answer. It
 * passes the reading to the connection's {@link PeerClock}.
 */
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
