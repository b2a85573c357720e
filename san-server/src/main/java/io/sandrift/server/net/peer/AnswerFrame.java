package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.IoStatus;
import java.util.List;

/**
 * The response frame of the protocol between servers. It carries the result of an OPEN, an IO, a
 * PING, a CLOCK, or a CALL that was carried out.
 *
 * <pre>
 *   1  status      8  handle      32  detail
 * </pre>
 *
 * @param handle the handle of the nexus (host session) that was opened; else 0
 * @param detail where a COMPARE AND WRITE found other bytes; {@link #DURABLE} for a WRITE that
 *     needs no flush; else 0
 * @param data the bytes read, or the call's answer; the receiver releases them
 */
record AnswerFrame(int id, IoStatus status, int handle, int detail, ByteBuf data)
    implements PeerFrame {

  static final int DURABLE = 1;

  /** By their number on the wire. */
  private static final List<IoStatus> STATUSES =
      List.of(
          IoStatus.OK,
          IoStatus.MISCOMPARE,
          IoStatus.NO_SPACE,
          IoStatus.MEDIUM_ERROR,
          IoStatus.UNAVAILABLE,
          IoStatus.CUT_OFF,
          IoStatus.FENCED,
          IoStatus.MOVED,
          IoStatus.SPLIT,
          IoStatus.IN_DOUBT);

  static AnswerFrame of(int id, IoStatus status) {
    return new AnswerFrame(id, status, 0, 0, Unpooled.EMPTY_BUFFER);
  }

  static AnswerFrame of(int id, IoStatus status, ByteBuf data) {
    return new AnswerFrame(id, status, 0, 0, data);
  }

  static AnswerFrame read(ByteBuf header, int at, ByteBuf data) {
    return new AnswerFrame(
        FrameHeader.id(header, at),
        status(header, at),
        header.getInt(at + 8),
        header.getInt(at + 32),
        data);
  }

  /** The status of an answer of which only the header has come. */
  static IoStatus status(ByteBuf header, int at) {
    int status = header.getUnsignedByte(at + 1);
    if (status >= STATUSES.size()) {
      throw new MalformedFrameException("there is no status " + status);
    }
    return STATUSES.get(status);
  }

  @Override
  public FrameKind kind() {
    return FrameKind.ANSWER;
  }

  @Override
  public void putFields(ByteBuf header, int at) {
    header.setByte(at + 1, STATUSES.indexOf(status)).setInt(at + 8, handle).setInt(at + 32, detail);
  }

  @Override
  public ByteBuf takeData() {
    return data;
  }
}
