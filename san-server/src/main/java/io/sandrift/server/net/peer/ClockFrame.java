package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.server.block.IoStatus;

/**
 * The frame with which a server asks for a reading of a peer's {@link DeadlineClock}, the clock for
 * the deadlines of writes. It also says what that clock must show by now, so that a clock that has
 * fallen behind catches up. The answer's data are the clock's id and its reading, 8 bytes each.
 * Since version 3.
 *
 * <pre>
 *   16  id of the clock      24  time that has passed
 * </pre>
 *
 * @param clockId of the clock that the sender has read before; 0 if it has read none
 */
record ClockFrame(int id, long clockId, long passedNanos) implements PeerFrame {

  static final int ANSWER_BYTES = 2 * Long.BYTES;

  static ClockFrame read(ByteBuf header, int at, ByteBuf data) {
    data.release();
    return new ClockFrame(
        FrameHeader.id(header, at), header.getLong(at + 16), header.getLong(at + 24));
  }

  /** Lets the receiver's clock catch up, and reads it. */
  AnswerFrame answer(DeadlineClock clock, ServerId from) {
    if (clockId == clock.id()) {
      clock.catchUp(passedNanos, from.value());
    }
    return AnswerFrame.of(id, IoStatus.OK, Unpooled.copyLong(clock.id(), clock.getAsLong()));
  }

  @Override
  public FrameKind kind() {
    return FrameKind.CLOCK;
  }

  @Override
  public void putFields(ByteBuf header, int at) {
    header.setLong(at + 16, clockId).setLong(at + 24, passedNanos);
  }
}
