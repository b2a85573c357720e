package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;

/**
 * The last frame of the handshake between two servers. With it, the accepting side says that both
 * sides are authenticated, and that requests may follow.
 */
record ReadyFrame() implements PeerFrame {

  static ReadyFrame read(ByteBuf header, int at, ByteBuf data) {
    data.release();
    return new ReadyFrame();
  }

  @Override
  public FrameKind kind() {
    return FrameKind.READY;
  }
}
