package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;

/**
 * The frame that tells another server to close a nexus (a host session whose requests are forwarded
 * to it), which an {@link OpenFrame} has opened. It gets no answer.
 *
 * <pre>
 *   8  handle
 * </pre>
 */
record CloseFrame(int handle) implements PeerFrame {

  static CloseFrame read(ByteBuf header, int at, ByteBuf data) {
    data.release();
    return new CloseFrame(header.getInt(at + 8));
  }

  @Override
  public FrameKind kind() {
    return FrameKind.CLOSE;
  }

  @Override
  public void putFields(ByteBuf header, int at) {
    header.setInt(at + 8, handle);
  }
}
