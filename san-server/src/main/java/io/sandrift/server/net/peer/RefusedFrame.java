package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * The connection is closed before it was ready.
 *
 * @param sentence that says why, for people
 */
record RefusedFrame(String sentence) implements PeerFrame {

  static RefusedFrame read(ByteBuf header, int at, ByteBuf data) {
    RefusedFrame frame = new RefusedFrame(data.toString(StandardCharsets.UTF_8));
    data.release();
    return frame;
  }

  @Override
  public FrameKind kind() {
    return FrameKind.REFUSED;
  }

  @Override
  public ByteBuf takeData() {
    return Unpooled.copiedBuffer(sentence, StandardCharsets.UTF_8);
  }
}
