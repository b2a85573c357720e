package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;

/** Both sides are authenticated, and requests may follow. */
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
