package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.net.peer.PeerException.Reason;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Answers a CALL that wasn't carried out; its data are the error message.
 *
 * <pre>
 *   1  reason
 * </pre>
 *
 * @param sentence a readable explanation
 */
record CallFailedFrame(int id, Reason reason, String sentence) implements PeerFrame {

  /** Indexed by their number on the wire. The caller detects the other reasons itself. */
  static final List<Reason> REASONS =
      List.of(Reason.REFUSED, Reason.UNKNOWN_TOPIC, Reason.FAILED, Reason.OLDER_VERSION);

  static CallFailedFrame read(ByteBuf header, int at, ByteBuf data) {
    int reason = header.getUnsignedByte(at + 1);
    CallFailedFrame frame =
        new CallFailedFrame(
            FrameHeader.id(header, at),
            // An unknown reason from a newer version counts as a refusal.
            reason < REASONS.size() ? REASONS.get(reason) : Reason.REFUSED,
            data.toString(StandardCharsets.UTF_8));
    data.release();
    return frame;
  }

  @Override
  public FrameKind kind() {
    return FrameKind.CALL_FAILED;
  }

  @Override
  public void putFields(ByteBuf header, int at) {
    header.setByte(at + 1, REASONS.indexOf(reason));
  }

  @Override
  public ByteBuf takeData() {
    return Unpooled.copiedBuffer(sentence, StandardCharsets.UTF_8);
  }
}
