package io.sandrift.server.store.compression;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.lz4.Lz4Compressor;
import io.airlift.compress.lz4.Lz4Decompressor;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes the slot of a compressed stripe unit. Does no I/O.
 *
 * <pre>
 *   header   CRC32C (4), then the checksum (4) of each original block; one block
 *   frame    CRC32C (4), codec (1), grain (1), length (4), data; zeros up to whole blocks
 * </pre>
 *
 * <p>Each grain (64 KiB) that isn't all zeros has a frame, whose data are an LZ4 block or the grain
 * as it is. The decoder sees only data that match their CRC. The original checksums let copies be
 * compared without decoding, and prove that another copy's block is the one that was lost here.
 */
public final class UnitFrames {
  private static final byte RAW = 0;
  private static final byte LZ4 = 1;

  private static final int CODEC_AT = 4;
  private static final int GRAIN_AT = 5;
  private static final int LENGTH_AT = 6;
  private static final int DATA_AT = 10;

  /**
   * An encoded unit.
   *
   * @param plainBytes what it takes once it is decompressed, where blocks of zeros are holes
   */
  public record Encoded(FrameTable frames, int plainBytes) {
    /** Whether it saves an eighth of what the unit takes now. */
    public boolean isWorthwhile(int writtenBytes) {
      return frames.storedBytes() <= writtenBytes / 8 * 7;
    }
  }

  private UnitFrames() {}

  /** The buffer that {@link #encode} needs for a unit of this size. */
  public static int maxEncodedBytes(int unitBytes) {
    return (1 + unitBytes / BlockMasks.GRAIN_BYTES * FrameTable.RAW_BLOCKS) * BlockMasks.BYTES;
  }

  /** Both buffers are used from index 0 to their capacity. */
  public static Encoded encode(ByteBuffer unit, ByteBuffer slot) {
    ByteBuffer header = slot.slice(0, BlockMasks.BYTES).putInt(0);
    Lz4Compressor lz4 = new Lz4Compressor();
    FrameTable frames = FrameTable.EMPTY;
    int plainBytes = 0;
    for (int grain = 0; grain < unit.capacity() / BlockMasks.GRAIN_BYTES; grain++) {
      ByteBuffer plain = unit.slice(grain * BlockMasks.GRAIN_BYTES, BlockMasks.GRAIN_BYTES);
      for (int at = 0; at < BlockMasks.GRAIN_BYTES; at += BlockMasks.BYTES) {
        header.putInt((int) BlockChecksum.crc(plain, at));
      }
      int blocks = Integer.bitCount(blocksWithData(plain));
      if (blocks > 0) {
        ByteBuffer frame =
            slot.slice(frames.startOf(grain), FrameTable.RAW_BLOCKS * BlockMasks.BYTES);
        frames = frames.with(grain, encodeFrame(lz4, grain, plain, frame));
        plainBytes += blocks * BlockMasks.BYTES;
      }
    }
    Zeros.fill(header);
    header.putInt(0, crc(header, BlockMasks.BYTES));
    return new Encoded(frames, plainBytes);
  }

  /** The mask of a grain's blocks that aren't zeros. */
  public static int blocksWithData(ByteBuffer grain) {
    int blocks = 0;
    for (int at = 0; at < BlockMasks.GRAIN_BYTES; at += BlockMasks.BYTES) {
      if (!Zeros.isAll(grain.slice(at, BlockMasks.BYTES))) {
        blocks |= BlockMasks.at(at);
      }
    }
    return blocks;
  }

  /** Returns the frame's size in blocks. */
  private static int encodeFrame(Lz4Compressor lz4, int grain, ByteBuffer plain, ByteBuffer frame) {
    lz4.compress(plain.duplicate(), frame.position(DATA_AT));
    boolean isRaw = frame.position() > FrameTable.MAX_COMPRESSED_BLOCKS * BlockMasks.BYTES;
    if (isRaw) {
      frame.position(DATA_AT).put(plain.duplicate());
    }
    int end = frame.position();
    frame
        .put(CODEC_AT, isRaw ? RAW : LZ4)
        .put(GRAIN_AT, (byte) grain)
        .putInt(LENGTH_AT, end - DATA_AT);
    frame.putInt(0, crc(frame, end));
    Zeros.fill(frame.limit(BlockMasks.next(end - 1)));
    return frame.limit() / BlockMasks.BYTES;
  }

  /**
   * Decodes one frame. Both buffers are used from index 0 to their capacity.
   *
   * @return false if the frame is damaged; the grain's bytes are then undefined
   */
  static boolean decode(ByteBuffer frame, int grain, ByteBuffer plain) {
    int length = frame.getInt(LENGTH_AT);
    if (length <= 0
        || length > frame.capacity() - DATA_AT
        || frame.get(GRAIN_AT) != grain
        || frame.getInt(0) != crc(frame, DATA_AT + length)) {
      return false;
    }
    ByteBuffer data = frame.slice(DATA_AT, length);
    ByteBuffer out = plain.slice(0, BlockMasks.GRAIN_BYTES);
    try {
      if (frame.get(CODEC_AT) == LZ4) {
        new Lz4Decompressor().decompress(data, out);
      } else if (frame.get(CODEC_AT) == RAW && length == BlockMasks.GRAIN_BYTES) {
        out.put(data);
      }
    } catch (MalformedInputException | IllegalArgumentException e) {
      return false;
    }
    return !out.hasRemaining();
  }

  /** Whether an encoded unit gives its original back. */
  public static boolean decodesTo(ByteBuffer unit, ByteBuffer slot, FrameTable frames) {
    try (Scratch decoded = new Scratch(BlockMasks.GRAIN_BYTES)) {
      for (int grain = 0; grain < unit.capacity() / BlockMasks.GRAIN_BYTES; grain++) {
        ByteBuffer original = unit.slice(grain * BlockMasks.GRAIN_BYTES, BlockMasks.GRAIN_BYTES);
        ByteBuffer frame = slot.slice(frames.startOf(grain), frames.bytesOf(grain));
        boolean isEqual =
            frames.isZeros(grain)
                ? Zeros.isAll(original)
                : decode(frame, grain, decoded.bytes()) && decoded.bytes().equals(original);
        if (!isEqual) {
          return false;
        }
      }
      return true;
    }
  }

  /** The {@link BlockChecksum}s of a grain's original blocks; none if the header is damaged. */
  static long[] checksums(ByteBuffer header, int grain) {
    long[] sums = new long[BlockMasks.PER_GRAIN];
    if (header.getInt(0) == crc(header, BlockMasks.BYTES)) {
      int first = 1 + grain * BlockMasks.PER_GRAIN;
      Arrays.setAll(sums, i -> BlockChecksum.of(header.getInt((first + i) * Integer.BYTES), 0));
    }
    return sums;
  }

  /** Of the bytes behind the CRC itself. */
  private static int crc(ByteBuffer bytes, int end) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(Integer.BYTES, end - Integer.BYTES));
    return (int) crc.getValue();
  }
}
