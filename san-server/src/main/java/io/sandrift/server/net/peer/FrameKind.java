package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import java.util.List;

/** The frame types of the peer protocol, each with its number on the wire and its decoder. */
enum FrameKind {
  HELLO(0, HelloFrame::read),
  WELCOME(1, WelcomeFrame::read),
  PROOF(2, ProofFrame::read),
  READY(3, ReadyFrame::read),
  OPEN(4, OpenFrame::read),
  CLOSE(5, CloseFrame::read),
  IO(6, IoFrame::read),
  CALL(7, CallFrame::read),
  PING(8, PingFrame::read),
  ANSWER(9, AnswerFrame::read),
  REFUSED(10, RefusedFrame::read),
  CALL_FAILED(11, CallFailedFrame::read),
  CLOCK(12, ClockFrame::read);

  /** Decodes a frame from its bytes. */
  private interface Reader {
    PeerFrame read(ByteBuf header, int at, ByteBuf data);
  }

  /** Indexed by their number on the wire. */
  private static final List<FrameKind> ALL = List.of(values());

  private final int wireValue;

  @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method
  private final Reader reader;

  FrameKind(int wireValue, Reader reader) {
    this.wireValue = wireValue;
    this.reader = reader;
  }

  int wireValue() {
    return wireValue;
  }

  /**
   * @throws MalformedFrameException if there is no frame kind with this number
   */
  static FrameKind of(int wireValue) {
    if (wireValue >= ALL.size()) {
      throw new MalformedFrameException("there is no message of kind " + wireValue);
    }
    return ALL.get(wireValue);
  }

  /**
   * Reads a frame.
   *
   * @param at the index of the frame's header
   * @param data owned by the frame from now on, unless this throws
   * @throws MalformedFrameException if the frame is invalid
   */
  PeerFrame read(ByteBuf header, int at, ByteBuf data) {
    return reader.read(header, at, data);
  }
}
