package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.Zeros;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Encodes the checksum and the state of one 4 KiB block of an extent file in a long. Pure.
 *
 * <pre>
 *   kind         low 32 bits
 *   none         0                                                 only zeros count as good
 *   whole        its CRC32C xor its CRC32
 *   old          its CRC32C                                        as versions up to 0.6 write it
 *   damaged      a bit for each lost sector (8), a checksum (24)   a power cut doesn't make it good
 *   unverified   the checksum from before a power cut              the block may have been written since
 *   unverified   0                                                 its checksum is lost
 *   withheld     as unverified                                     the missing replicas are current
 * </pre>
 *
 * <p>One CRC isn't enough: a block in which each changed record is followed by its own CRC32C has
 * the same CRC32C in all its versions. ext4's superblock and PostgreSQL's pg_control are such
 * blocks. A damaged or unverified checksum may have been of either kind, and matches if either
 * does.
 *
 * <p>A withheld block is an unverified one that waits for replicas which are out of sync, and which
 * have missed no write to it. Only the primary that has seen them leave knows that, so it is stored
 * here. Any write to the block ends it, durably, so that a power cut need not.
 *
 * <p>On disk, the kind is stored as a <em>seal</em>: a hash of the kind, the low bits and the
 * block's number. So a checksum that is itself corrupt counts as {@link #LOST}: it neither makes
 * good data look damaged, nor bad data good. Versions before 0.5 read an unverified checksum as
 * none, versions before 0.7 do the same with the kind "whole", and versions before 0.9 with
 * "withheld".
 */
public final class BlockChecksum {

  public static final int BLOCK_BYTES = 4096;
  static final int SECTOR_BYTES = 512;
  public static final int ALL_SECTORS = 0xff;
  public static final long NONE = 0;

  private static final long OLD = 1L << 32;
  private static final long DAMAGED = 2L << 32;
  private static final long UNVERIFIED = 3L << 32;

  /** Above the bits in which a seal has the block's number. */
  private static final long WHOLE = 1L << 60;

  private static final long WITHHELD = 1L << 61;

  private static final long[] KINDS = {WHOLE, OLD, DAMAGED, UNVERIFIED, WITHHELD};
  private static final long LOW_BITS = 0xffff_ffffL;
  private static final int SHORT_CRC = 0xff_ffff;

  /** Of a block that is unverified because its checksum is missing or corrupt. Stored as none. */
  public static final long LOST = UNVERIFIED;

  public static final long OF_ZEROS = of(crc(Zeros.buffer(BLOCK_BYTES), 0), 0);

  private static final long OLD_OF_ZEROS = oldOf(crc(Zeros.buffer(BLOCK_BYTES), 0));

  private BlockChecksum() {}

  /**
   * Both checksums of the block at an index: the old one in the high half, and the present one in
   * the low half. The buffer is left as it was.
   */
  public static long crc(ByteBuffer bytes, int index) {
    ByteBuffer block = bytes.slice(index, BLOCK_BYTES);
    CRC32C castagnoli = new CRC32C();
    castagnoli.update(block);
    CRC32 ieee = new CRC32();
    ieee.update(block.rewind());
    return castagnoli.getValue() << Integer.SIZE | (castagnoli.getValue() ^ ieee.getValue());
  }

  /** A partly lost block gets the old checksum, since it may be sent to a server of version 0.6. */
  public static long of(long crc, int lostSectors) {
    return lostSectors == 0
        ? WHOLE | (crc & LOW_BITS)
        : DAMAGED | ((long) lostSectors << 24) | (oldOf(crc) & SHORT_CRC);
  }

  /** The checksum that version 0.6 gives a good block. */
  static long oldOf(long crc) {
    return OLD | crc >>> Integer.SIZE;
  }

  /** The value that stands for a good block when replicas are compared. */
  public static int digestOf(ByteBuffer block) {
    return (int) of(crc(block, 0), 0);
  }

  /** The same from a block's stored checksum; empty if the block must be read for that. */
  public static OptionalInt digestFrom(long checksum) {
    return (checksum & ~LOW_BITS) == WHOLE ? OptionalInt.of((int) checksum) : OptionalInt.empty();
  }

  /** Whether the checksum is that of a good block with this CRC. */
  static boolean verifies(long checksum, long crc) {
    return checksum == of(crc, 0) || checksum == oldOf(crc);
  }

  /**
   * For a block that didn't match. It is good again if the disk gives the right bytes after all.
   */
  public static long mismatched(long checksum) {
    return isDamaged(checksum) ? checksum : DAMAGED | (checksum & SHORT_CRC);
  }

  /** The checksum of a damaged block, from the low bits that another store has sent. */
  public static long damaged(int lowBits) {
    return DAMAGED | (lowBits & LOW_BITS);
  }

  public static boolean isDamaged(long checksum) {
    return (checksum & ~LOW_BITS) == DAMAGED;
  }

  /** What a power cut leaves of a checksum. A damaged or withheld block stays so. */
  static long unverified(long checksum) {
    return checksum == NONE || isDamaged(checksum) || isWithheld(checksum)
        ? checksum
        : UNVERIFIED | (checksum & LOW_BITS);
  }

  public static boolean isUnverified(long checksum) {
    return (checksum & ~LOW_BITS) == UNVERIFIED || isWithheld(checksum);
  }

  /** For an unverified block to which no replica has missed a write. */
  public static long withheld(long checksum) {
    return WITHHELD | (checksum & LOW_BITS);
  }

  public static boolean isWithheld(long checksum) {
    return (checksum & ~LOW_BITS) == WITHHELD;
  }

  /** Whether the block is unverified, and has kept its checksum from before a power cut. */
  public static boolean isStale(long checksum) {
    return isUnverified(checksum) && !isVoid(checksum);
  }

  /** Whether the block is unverified for lack of a checksum, and so never known to be damaged. */
  public static boolean isLost(long checksum) {
    return isUnverified(checksum) && isVoid(checksum);
  }

  /** Whether a flawed block's checksum says nothing about the bytes that it should have. */
  public static boolean isVoid(long checksum) {
    return (checksum & LOW_BITS) == 0;
  }

  /** Whether a block with this CRC may be served without a closer check. */
  static boolean passes(long checksum, long crc) {
    return verifies(checksum == NONE ? OF_ZEROS : checksum, crc);
  }

  /** Whether the block was last known to be zeros, or nothing is known of it. */
  static boolean fitsAHole(long checksum) {
    return checksum == NONE
        || checksum == OF_ZEROS
        || checksum == OLD_OF_ZEROS
        || isUnverifiedZeros(checksum);
  }

  static boolean isUnverifiedZeros(long checksum) {
    return checksum == unverified(OF_ZEROS) || checksum == unverified(OLD_OF_ZEROS);
  }

  /** Whether a block with this CRC has all that the checksum was made of. */
  static boolean matches(long checksum, long crc) {
    if (isUnverified(checksum)) {
      return matchesEither(checksum, crc, LOW_BITS);
    }
    return checksum != NONE && lostSectors(checksum, crc) == 0;
  }

  private static boolean matchesEither(long checksum, long crc, long bits) {
    return ((checksum ^ crc) & bits) == 0 || ((checksum ^ oldOf(crc)) & bits) == 0;
  }

  /** Whether the checksum comes with a block that is damaged or unverified. */
  public static boolean isFlawed(long checksum) {
    return isDamaged(checksum) || isUnverified(checksum);
  }

  static boolean isAnyFlawed(long[] checksums) {
    return Arrays.stream(checksums).anyMatch(BlockChecksum::isFlawed);
  }

  static boolean isAnyDamaged(long[] checksums) {
    for (long checksum : checksums) {
      if (isDamaged(checksum)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a hole would match them all. */
  static boolean fitAHole(long[] checksums) {
    for (long checksum : checksums) {
      if (!fitsAHole(checksum)) {
        return false;
      }
    }
    return true;
  }

  /** The sectors that must not be served of a block which has this CRC now, a bit for each. */
  public static int lostSectors(long checksum, long crc) {
    if (isDamaged(checksum)) {
      return matchesEither(checksum, crc, SHORT_CRC) ? (int) checksum >>> 24 : ALL_SECTORS;
    }
    return checksum == NONE || isUnverified(checksum) || verifies(checksum, crc) ? 0 : ALL_SECTORS;
  }

  /** The sectors that lie wholly between two offsets in a block. */
  static int sectorsWithin(int from, int to) {
    return (ALL_SECTORS << ((from + SECTOR_BYTES - 1) / SECTOR_BYTES))
        & ((1 << (to / SECTOR_BYTES)) - 1);
  }

  static long seal(long checksum, int block) {
    if (checksum == NONE || checksum == LOST) {
      return 0;
    }
    long hash = (checksum | ((long) block << 34)) * 0x9e37_79b9_7f4a_7c15L;
    hash = (hash ^ (hash >>> 32)) * 0x9e37_79b9_7f4a_7c15L;
    return (hash & ~LOW_BITS) | (checksum & LOW_BITS);
  }

  static long unseal(long stored, int block) {
    if (stored == 0) {
      return NONE;
    }
    long low = stored & LOW_BITS;
    for (long kind : KINDS) {
      if (seal(kind | low, block) == stored) {
        return kind | low;
      }
    }
    return LOST;
  }
}
