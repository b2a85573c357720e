package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;

/** Asks the peer for a sign of life. */
record PingFrame(int id) implements PeerFrame {

  static PingFrame read(ByteBuf header, int at, ByteBuf data) {
    data.release();
    return new PingFrame(FrameHeader.id(header, at));
  }

  @Override
  public FrameKind kind() {
    return FrameKind.PING;
  }
}
