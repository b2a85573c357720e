package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.internal.EmptyArrays;

/**
 * One message between servers: a header of fixed length, followed by data. {@link FrameHeader}
 * defines the common fields of the header. Each frame documents the offsets of its own fields,
 * counted from the header's start.
 *
 * <p>A new kind of frame needs a record here, a constant of {@link FrameKind}, and a branch where
 * it is received ({@link ServingHandler} or {@link PeerConnection}).
 */
sealed interface PeerFrame
    permits AnswerFrame,
        CallFailedFrame,
        CallFrame,
        ClockFrame,
        CloseFrame,
        HelloFrame,
        IoFrame,
        OpenFrame,
        PingFrame,
        ProofFrame,
        ReadyFrame,
        RefusedFrame,
        WelcomeFrame {

  FrameKind kind();

  /** The request's number, which its answer repeats; 0 where there is none. */
  default int id() {
    return 0;
  }

  /** Writes the frame's own fields into the header that begins at {@code at} and is all zeros. */
  default void putFields(ByteBuf header, int at) {}

  /** Bytes that go before {@link #takeData}, as a part of the data. */
  default byte[] prefix() {
    return EmptyArrays.EMPTY_BYTES;
  }

  /** Returns the data after the header. Called once; the caller releases them. */
  default ByteBuf takeData() {
    return Unpooled.EMPTY_BUFFER;
  }

  /** Releases the data of a frame that is dropped. */
  default void release() {
    takeData().release();
  }
}
