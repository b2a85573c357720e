package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;

/** Both are who they say; requests may come. */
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
