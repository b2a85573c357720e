package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;

/**
 * A remote procedure call; its data are the topic's name and the request.
 *
 * <pre>
 *    8  the caller's timeout in ms; 0 if it has none, or an older version
 *   36  length of the topic's name
 * </pre>
 *
 * @param request the receiver releases it
 */
record CallFrame(int id, String topic, int timeoutMillis, ByteBuf request) implements PeerFrame {
  static final int NO_TIMEOUT = 0;

  static CallFrame read(ByteBuf header, int at, ByteBuf data) {
    int length = header.getInt(at + 36);
    if (length < 1 || length > data.readableBytes()) {
      throw new MalformedFrameException("a call without a topic");
    }
    String topic = data.readCharSequence(length, StandardCharsets.UTF_8).toString();
    return new CallFrame(FrameHeader.id(header, at), topic, header.getInt(at + 8), data);
  }

  @Override
  public FrameKind kind() {
    return FrameKind.CALL;
  }

  @Override
  public void putFields(ByteBuf header, int at) {
    header.setInt(at + 8, timeoutMillis);
    header.setInt(at + 36, ByteBufUtil.utf8Bytes(topic));
  }

  @Override
  public byte[] prefix() {
    return topic.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public ByteBuf takeData() {
    return request;
  }
}
