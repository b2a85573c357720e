package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads and writes the header fields that all frames of the peer protocol share, in all versions.
 * They are big-endian.
 *
 * <pre>
 *    0  kind            1  the frame's own, 1 byte      2  zero, 2 bytes
 *    4  id              8  the frame's own, 4 bytes    12  zero, or the deadline of an IO
 *   16  the frame's own, 24 bytes                      40  length of the data
 *   44  CRC32C of the data                             48  CRC32C of bytes 0 to 47
 * </pre>
 */
final class FrameHeader {

  static final int BYTES = 52;

  /** The most data of one frame: a unit to compare with and one to write. */
  static final int MAX_DATA_BYTES = 33 << 20;

  private static final int ID = 4;
  private static final int DATA_LENGTH = 40;
  private static final int DATA_CRC = 44;
  private static final int CRC = 48;

  private FrameHeader() {}

  /**
   * Writes the header of a frame into {@code out} at {@code index}.
   *
   * @param dataLength of the data that follow, whose digest is {@code dataCrc}
   */
  static void put(
      PeerFrame frame, ByteBuf out, int index, int dataLength, int dataCrc, CRC32C crc) {
    for (int at = 0; at < DATA_LENGTH; at += Long.BYTES) {
      out.setLong(index + at, 0);
    }
    frame.putFields(out, index);
    out.setByte(index, frame.kind().wireValue());
    out.setInt(index + ID, frame.id());
    out.setInt(index + DATA_LENGTH, dataLength);
    out.setInt(index + DATA_CRC, dataCrc);
    out.setInt(index + CRC, digest(crc, out, index, CRC));
  }

  /**
   * The kind of the frame whose header this is.
   *
   * @throws MalformedFrameException if it is none, or damaged
   */
  static FrameKind kind(ByteBuf in, int index, CRC32C crc) {
    if (digest(crc, in, index, CRC) != in.getInt(index + CRC)) {
      throw new MalformedFrameException("a header doesn't match its digest");
    }
    boolean hasDeadline = in.getUnsignedByte(index) == FrameKind.IO.wireValue();
    if (in.getShort(index + 2) != 0 || (!hasDeadline && in.getInt(index + 12) != 0)) {
      throw new MalformedFrameException("a header has something where zeros belong");
    }
    return FrameKind.of(in.getUnsignedByte(index));
  }

  static int id(ByteBuf in, int index) {
    return in.getInt(index + ID);
  }

  static int dataLength(ByteBuf in, int index) {
    return in.getInt(index + DATA_LENGTH);
  }

  static int dataCrc(ByteBuf in, int index) {
    return in.getInt(index + DATA_CRC);
  }

  static int digest(CRC32C crc, ByteBuf buffer, int index, int length) {
    crc.reset();
    return digestOn(crc, buffer, index, length);
  }

  /** The digest of what {@code crc} has seen, followed by these bytes. */
  static int digestOn(CRC32C crc, ByteBuf buffer, int index, int length) {
    if (length > 0) {
      if (buffer.nioBufferCount() == 1) {
        crc.update(buffer.internalNioBuffer(index, length));
      } else {
        for (ByteBuffer part : buffer.nioBuffers(index, length)) {
          crc.update(part);
        }
      }
    }
    return (int) crc.getValue();
  }
}
