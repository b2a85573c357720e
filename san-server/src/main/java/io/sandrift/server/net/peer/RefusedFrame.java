package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * Refuses a connection during the handshake.
 *
 * @param sentence a readable reason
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
