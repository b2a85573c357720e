package io.sandrift.server.store.compression;

import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ChecksumException;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.slot.SlotPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the original bytes of a compressed stripe unit out of its slot. Offsets are those of the
 * original. Callers hold the stripe unit's lock.
 *
 * <p>A frame is damaged if one of its stored blocks is, or if it fails its own CRC. All of its
 * original blocks are then lost, except those that the header shows to be zeros. The slot's
 * checksums were durable before its first use, so a mismatch after a power cut is damage, and no
 * block is ever reported as unverified.
 */
public record CompressedSlot(SlotPool pool, long slot, FrameTable frames) {
  /** Reads stored blocks, and returns their flaws as {@link ChecksummedFile#salvage} does. */
  private interface Fetch {
    long @Nullable [] read(int offset, ByteBuffer blocks) throws IOException;
  }

  /**
   * @throws ChecksumException if a block is lost
   */
  public void read(int offset, ByteBuffer destination) throws IOException {
    int length = destination.remaining();
    if (flaws(offset, length, unpack(offset, destination, this::salvageStored)) != null) {
      throw new ChecksumException(pool.path(pool.fileIndexOf(slot)), offset, false);
    }
  }

  /** Returns false if {@link #read} has to do it. */
  public boolean readCached(int offset, ByteBuffer destination) throws IOException {
    BlockMasks.Run run = framesOf(offset, destination.remaining());
    try (Scratch stored = new Scratch(run.length())) {
      return (run.length() == 0 || pool.readCached(slot, run.offset(), stored.bytes()))
          && decodeAll(stored.bytes(), null, offset, destination) == 0;
    }
  }

  /** See {@link ChecksummedFile#salvage}. Lost blocks read as zeros. */
  public long @Nullable [] salvage(int offset, ByteBuffer destination) throws IOException {
    int length = destination.remaining();
    return flaws(offset, length, unpack(offset, destination, this::salvageStored));
  }

  private long @Nullable [] salvageStored(int offset, ByteBuffer blocks) throws IOException {
    return pool.salvage(slot, offset, blocks);
  }

  /** See {@link ChecksummedFile#rescue}. */
  public long @Nullable [] rescue(int offset, ByteBuffer destination, ReadSource source)
      throws IOException {
    int length = destination.remaining();
    Fetch fetch = (at, blocks) -> pool.rescue(slot, at, blocks, source);
    return flaws(offset, length, unpack(offset, destination, fetch));
  }

  /** Returns a bit for each grain whose frame is damaged. */
  private int unpack(int offset, ByteBuffer destination, Fetch fetch) throws IOException {
    BlockMasks.Run run = framesOf(offset, destination.remaining());
    try (Scratch stored = new Scratch(run.length())) {
      long[] flaws = run.length() == 0 ? null : fetch.read(run.offset(), stored.bytes());
      return decodeAll(stored.bytes(), flaws, offset, destination);
    }
  }

  /** The same, for the frames of that range in a buffer. */
  private int decodeAll(
      ByteBuffer stored, long @Nullable [] flaws, int offset, ByteBuffer destination) {
    int end = offset + destination.remaining();
    int damaged = 0;
    int start = 0;
    for (int at = offset; at < end; ) {
      int grain = BlockMasks.grainOf(at);
      int length = Math.min(end, (grain + 1) * BlockMasks.GRAIN_BYTES) - at;
      int bytes = frames.bytesOf(grain);
      ByteBuffer part = destination.slice(destination.position(), length);
      if (bytes == 0
          || isAnyFlawed(flaws, start, bytes)
          || !decode(stored.slice(start, bytes), at, part)) {
        Zeros.fill(part.clear());
        damaged |= bytes == 0 ? 0 : 1 << grain;
      }
      destination.position(destination.position() + length);
      at += length;
      start += bytes;
    }
    return damaged;
  }

  /** A block that has only lost its checksum doesn't count: frames and headers have CRCs. */
  private static boolean isAnyFlawed(long @Nullable [] flaws, int start, int bytes) {
    return flaws != null
        && Arrays.stream(flaws, start / BlockMasks.BYTES, (start + bytes) / BlockMasks.BYTES)
            .anyMatch(sum -> BlockChecksum.isFlawed(sum) && !BlockChecksum.isLost(sum));
  }

  private static boolean decode(ByteBuffer frame, int offset, ByteBuffer part) {
    int grain = BlockMasks.grainOf(offset);
    if (part.capacity() == BlockMasks.GRAIN_BYTES) {
      return UnitFrames.decode(frame, grain, part);
    }
    try (Scratch plain = new Scratch(BlockMasks.GRAIN_BYTES)) {
      boolean isGood = UnitFrames.decode(frame, grain, plain.bytes());
      part.put(0, plain.bytes(), offset % BlockMasks.GRAIN_BYTES, part.capacity());
      return isGood;
    }
  }

  /** The checksum of each lost block that a range touches; null if there is none. */
  private long @Nullable [] flaws(int offset, int length, int damagedGrains) throws IOException {
    if (damagedGrains == 0) {
      return null;
    }
    resolveUnverified();
    int first = offset / BlockMasks.BYTES;
    long[] flaws = new long[BlockMasks.next(offset + length - 1) / BlockMasks.BYTES - first];
    for (int rest = damagedGrains; rest != 0; rest &= rest - 1) {
      int grain = Integer.numberOfTrailingZeros(rest);
      long[] sums = originalChecksums(grain);
      for (int i = 0; i < sums.length; i++) {
        int block = grain * BlockMasks.PER_GRAIN + i - first;
        if (block >= 0 && block < flaws.length && sums[i] != BlockChecksum.OF_ZEROS) {
          flaws[block] = BlockChecksum.mismatched(sums[i]);
        }
      }
    }
    return Arrays.stream(flaws).anyMatch(BlockChecksum::isDamaged) ? flaws : null;
  }

  private long[] originalChecksums(int grain) throws IOException {
    try (Scratch header = new Scratch(BlockMasks.BYTES)) {
      long[] flaws = pool.rescue(slot, 0, header.bytes(), ReadSource.CACHE);
      return !isAnyFlawed(flaws, 0, BlockMasks.BYTES)
          ? UnitFrames.checksums(header.bytes(), grain)
          : new long[BlockMasks.PER_GRAIN];
    }
  }

  /** A grain's checksums as a plain slot has them; none where only the data can tell. */
  public long[] storedChecksums(int grain) throws IOException {
    return isDamaged(grain * BlockMasks.GRAIN_BYTES, BlockMasks.GRAIN_BYTES)
        ? new long[BlockMasks.PER_GRAIN]
        : originalChecksums(grain);
  }

  /** See {@link ChecksummedFile#checksum}. */
  public long checksum(int offset) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BlockMasks.BYTES);
    long[] flaws = rescue(offset, block, ReadSource.CACHE);
    return flaws != null ? flaws[0] : BlockChecksum.of(BlockChecksum.crc(block, 0), 0);
  }

  /** Whether a frame of the range has a block that is known to be damaged. Reads nothing. */
  public boolean isDamaged(int offset, int length) {
    BlockMasks.Run run = framesOf(offset, length);
    return run.length() > 0 && pool.isDamaged(slot, run.offset(), run.length());
  }

  /** Declares each unverified block either good or damaged. */
  public void resolveUnverified() throws IOException {
    int end = pool.slotBytes();
    for (int at = 0; at < end && pool.isUnverified(slot, at, end - at); at += BlockMasks.BYTES) {
      if (pool.isUnverified(slot, at, BlockMasks.BYTES)) {
        pool.markDamaged(slot, at);
        pool.acceptUnverified(slot, at, BlockMasks.BYTES); // if its checksum is lost
      }
    }
  }

  /** Whether the range lies in grains of zeros. Reads nothing. */
  public boolean isHole(int offset, int length) {
    return framesOf(offset, length).length() == 0;
  }

  public boolean readsAsZeros(int offset, int length) throws IOException {
    if (isHole(offset, length)) {
      return true;
    }
    try (Scratch found = new Scratch(length)) {
      Fetch fetch = (at, blocks) -> pool.rescue(slot, at, blocks, ReadSource.CACHE);
      return unpack(offset, found.bytes(), fetch) == 0 && Zeros.isAll(found.bytes());
    }
  }

  /** Has the disk fetch the frames of a range, without waiting for them. */
  public void prefetch(int offset, int length) throws IOException {
    BlockMasks.Run run = framesOf(offset, length);
    if (run.length() > 0) {
      pool.prefetch(slot, run.offset(), run.length());
    }
  }

  /** The original blocks that may have data. */
  public BitSet blocksWithData() {
    BitSet blocks = new BitSet();
    for (int grain = 0; grain < FrameTable.MAX_GRAINS; grain++) {
      int first = grain * BlockMasks.PER_GRAIN;
      blocks.set(first, first + BlockMasks.PER_GRAIN, !frames.isZeros(grain));
    }
    return blocks;
  }

  /** Where the frames of a range lie in the slot. */
  private BlockMasks.Run framesOf(int offset, int length) {
    int start = frames.startOf(BlockMasks.grainOf(offset));
    return new BlockMasks.Run(
        start, frames.startOf(BlockMasks.grainOf(offset + length - 1) + 1) - start);
  }
}
