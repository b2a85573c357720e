package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import java.util.List;

/** The kinds of frames, each with its reader and the protocol version that introduced it. */
enum FrameKind {
  HELLO(0, 1, HelloFrame::read),
  WELCOME(1, 1, WelcomeFrame::read),
  PROOF(2, 1, ProofFrame::read),
  READY(3, 1, ReadyFrame::read),
  OPEN(4, 1, OpenFrame::read),
  CLOSE(5, 1, CloseFrame::read),
  IO(6, 1, IoFrame::read),
  CALL(7, 1, CallFrame::read),
  PING(8, 1, PingFrame::read),
  ANSWER(9, 1, AnswerFrame::read),
  REFUSED(10, 1, RefusedFrame::read),
  CALL_FAILED(11, 2, CallFailedFrame::read),
  CLOCK(12, Feature.DEADLINES.version(), ClockFrame::read);

  /** Decodes a frame from its bytes. */
  private interface Reader {
    PeerFrame read(ByteBuf header, int at, ByteBuf data);
  }

  /** Indexed by their number on the wire. */
  private static final List<FrameKind> ALL = List.of(values());

  private final int wireValue;
  private final int since;

  @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method
  private final Reader reader;

  FrameKind(int wireValue, int since, Reader reader) {
    this.wireValue = wireValue;
    this.since = since;
    this.reader = reader;
  }

  int wireValue() {
    return wireValue;
  }

  /** The first protocol version that has this kind of frame. */
  int since() {
    return since;
  }

  /**
   * @throws MalformedFrameException if that version has no frame kind with this number
   */
  static FrameKind of(int wireValue, int version) {
    if (wireValue >= ALL.size() || ALL.get(wireValue).since > version) {
      throw new MalformedFrameException(
          "version " + version + " has no message of kind " + wireValue);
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
