package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.Zeros;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * The data that one replica could read of a range, with the state of each 512-byte sector. A repair
 * combines those of several replicas. Not changed once it is handed on.
 *
 * <p>Its methods decide which copy of a block wins. A CRC finds damage, but never proves that two
 * blocks are the same version: ext4 ends some blocks with their own CRC32C, so that all their
 * versions have the same one.
 *
 * @param bytes from index 0 to its capacity; lost sectors have what the disk gave, or zeros
 * @param doubted readable sectors whose blocks don't match a {@linkplain BlockChecksum#isUnverified
 *     unverified} checksum
 * @param flaws of the lost or unverified blocks that lie wholly in the range, by their first
 *     sectors; only the store that has read them knows these
 */
public record ReadableSectors(
    ByteBuffer bytes, BitSet lost, BitSet doubted, Map<Integer, Flaw> flaws) {

  public static final int BYTES = BlockChecksum.SECTOR_BYTES;
  private static final int IN_BLOCK = BlockChecksum.BLOCK_BYTES / BYTES;

  /**
   * So few adjacent bytes can't contain a real change, the CRC that hides it, and damage as well.
   */
  private static final int SMALL_DAMAGE_BYTES = 16;

  /**
   * @param sum the block's {@link BlockChecksum}
   * @param isShared whether a volume shows the block of a snapshot. Another copy of the volume may
   *     have a later write there.
   * @param isUnreadable whether the disk has failed the read. Unlike a corrupt block, such a block
   *     may come back.
   */
  public record Flaw(long sum, boolean isShared, boolean isUnreadable) {
    public Flaw(long sum, boolean isShared) {
      this(sum, isShared, false);
    }
  }

  public ReadableSectors {
    if (bytes.capacity() % BYTES != 0
        || Math.max(lost.length(), doubted.length()) > bytes.capacity() / BYTES) {
      throw new IllegalArgumentException(
          bytes.capacity() + " bytes aren't whole sectors, or too few");
    }
  }

  public ReadableSectors(ByteBuffer bytes, BitSet lost, BitSet doubted) {
    this(bytes, lost, doubted, new HashMap<>());
  }

  public static ReadableSectors lost(int lengthBytes) {
    BitSet all = new BitSet();
    all.set(0, lengthBytes / BYTES);
    return new ReadableSectors(ByteBuffer.allocate(lengthBytes), all, new BitSet());
  }

  public int count() {
    return bytes.capacity() / BYTES;
  }

  /** The sectors that are lost or unverified. */
  public BitSet flawed() {
    BitSet flawed = (BitSet) lost.clone();
    flawed.or(doubted);
    return flawed;
  }

  /**
   * Adds what a copy in sync has: good sectors, and unverified blocks that match the lost ones'
   * checksums.
   */
  public ReadableSectors with(ReadableSectors other) {
    ReadableSectors both = withOutdated(other, offset -> Recency.SAME);
    BitSet wanted = other.count() == count() ? both.flawed() : new BitSet();
    wanted.andNot(other.flawed());
    wanted.stream().forEach(sector -> both.put(sector, other.bytes, sector * BYTES));
    return both;
  }

  /**
   * Adds those blocks of a copy out of sync that are provably good, and new enough.
   *
   * @param recency of its block at an offset in this range
   */
  public ReadableSectors withOutdated(ReadableSectors old, IntFunction<Recency> recency) {
    ReadableSectors both = copy();
    BitSet flawed = old.count() == count() ? flawed() : new BitSet();
    flaws.forEach(
        (first, flaw) -> {
          if (!flawed.get(first, first + IN_BLOCK).isEmpty()
              && old.lost.get(first, first + IN_BLOCK).isEmpty()
              && isBeaten(first, flaw, old, recency.apply(first * BYTES))) {
            for (int sector = first; sector < first + IN_BLOCK; sector++) {
              both.put(sector, old.bytes, sector * BYTES);
            }
          }
        });
    return both;
  }

  private boolean isBeaten(int first, Flaw flaw, ReadableSectors old, Recency recency) {
    ByteBuffer theirs = old.block(first);
    boolean isAlike = isUndamagedForm(theirs, block(first), flaw.sum);
    Recency proved =
        flaw.isShared && recency != Recency.SAME && !isAlike ? Recency.UNKNOWN : recency;
    if (doubted.get(first)) {
      // A small write looks like small damage, so here likeness proves nothing by itself.
      return !old.doubted.get(first) && proved.isAtLeast(Recency.FLUSHED);
    }
    return isAlike
        || (proved.isAtLeast(Recency.ACKNOWLEDGED)
            && BlockChecksum.matches(flaw.sum, BlockChecksum.crc(theirs, 0)));
  }

  /**
   * Whether a block matches a damaged one's checksum, and equals that block but for a few bytes in
   * one place. Zeros show nothing, since they stand for a block that can't be read.
   */
  public static boolean isUndamagedForm(ByteBuffer block, ByteBuffer damaged, long sum) {
    int behind = Math.min(block.remaining(), block.mismatch(damaged) + SMALL_DAMAGE_BYTES);
    int rest = block.remaining() - behind;
    return !damaged.equals(Zeros.buffer(damaged.remaining()))
        && BlockChecksum.matches(sum, BlockChecksum.crc(block, 0))
        && block.slice(behind, rest).equals(damaged.slice(behind, rest));
  }

  /** Whether the disk has failed to read a block in which another copy has lost a sector. */
  public boolean mayYetRepair(ReadableSectors other) {
    return flaws.entrySet().stream()
        .filter(flaw -> flaw.getValue().isUnreadable)
        .anyMatch(flaw -> !other.lost.get(flaw.getKey(), flaw.getKey() + IN_BLOCK).isEmpty());
  }

  /** Accepts the unverified blocks as good. */
  public ReadableSectors withUnverifiedAccepted() {
    return new ReadableSectors(bytes, lost, new BitSet(), flaws);
  }

  /** The block that begins with this sector. */
  public ByteBuffer block(int first) {
    return bytes.slice(first * BYTES, BlockChecksum.BLOCK_BYTES);
  }

  private ReadableSectors copy() {
    return new ReadableSectors(
        ByteBuffer.allocate(bytes.capacity()).put(0, bytes, 0, bytes.capacity()),
        (BitSet) lost.clone(),
        (BitSet) doubted.clone(),
        flaws);
  }

  private void put(int sector, ByteBuffer source, int index) {
    bytes.put(sector * BYTES, source, index, BYTES);
    lost.clear(sector);
    doubted.clear(sector);
  }
}
