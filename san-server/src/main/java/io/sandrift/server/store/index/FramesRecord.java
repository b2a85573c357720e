package io.sandrift.server.store.index;

import java.nio.ByteBuffer;

/**
 * The index's record of a compressed main extent.
 *
 * @param codes the sizes of its frames; never {@link UnitMap#NONE} or {@link UnitMap#UNKNOWN},
 *     since such frames wouldn't fit into the slot
 */
public record FramesRecord(long codes, Savings savings) {
  static FramesRecord decode(ByteBuffer value) {
    return new FramesRecord(value.getLong(), new Savings(value.getInt(), value.getInt()));
  }

  byte[] encode() {
    return ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES)
        .putLong(codes)
        .putInt((int) savings.plainBytes())
        .putInt((int) savings.storedBytes())
        .array();
  }
}
