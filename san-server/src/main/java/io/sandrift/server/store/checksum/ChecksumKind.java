package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.Zeros;
import java.nio.ByteBuffer;
import java.util.OptionalInt;

/** The checksum algorithm that servers use when they compare their replicas. */
public enum ChecksumKind {
  /** What versions up to 0.6 store. A server of 0.7 asks for it while it can't see the other. */
  CRC32C,
  /** The present {@link BlockChecksum}. */
  COMBINED;

  private static final int CRC32C_OF_ZEROS = CRC32C.of(Zeros.buffer(BlockChecksum.BLOCK_BYTES));

  /** The checksum of a good block. */
  public int of(ByteBuffer block) {
    long crc = BlockChecksum.crc(block, 0);
    return (int) (this == CRC32C ? BlockChecksum.oldOf(crc) : BlockChecksum.of(crc, 0));
  }

  /** The same from a block's stored checksum; empty if the block must be read for that. */
  public OptionalInt from(long stored) {
    if (stored == BlockChecksum.OF_ZEROS) {
      return OptionalInt.of(this == CRC32C ? CRC32C_OF_ZEROS : (int) stored);
    }
    return stored != BlockChecksum.NONE
            && !BlockChecksum.isFlawed(stored)
            && BlockChecksum.isOld(stored) == (this == CRC32C)
        ? OptionalInt.of((int) stored)
        : OptionalInt.empty();
  }
}
