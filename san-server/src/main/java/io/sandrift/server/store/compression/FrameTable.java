package io.sandrift.server.store.compression;

import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.volume.catalog.CompressionMode;

/**
 * The sizes of a compressed stripe unit's frames, and so their places in its slot. The index keeps
 * them, so that a read takes one disk access.
 *
 * @param codes four bits for each grain, the first in the lowest: 0 for zeros, which have no frame,
 *     1 to 14 for so many blocks, and 15 for the 17 blocks of a frame that isn't compressed
 */
public record FrameTable(long codes) {
  static final FrameTable EMPTY = new FrameTable(0);
  static final int MAX_GRAINS = CompressionMode.MAX_STRIPE_UNIT_BYTES / BlockMasks.GRAIN_BYTES;
  static final int MAX_COMPRESSED_BLOCKS = 14;
  static final int RAW_BLOCKS = BlockMasks.PER_GRAIN + 1;

  private static final int CODE_BITS = 4;
  private static final int RAW = 15;

  FrameTable with(int grain, int blocks) {
    return new FrameTable(codes | ((long) Math.min(blocks, RAW) << (CODE_BITS * grain)));
  }

  public boolean isZeros(int grain) {
    return bytesOf(grain) == 0;
  }

  int bytesOf(int grain) {
    int code = (int) (codes >>> (CODE_BITS * grain)) & RAW;
    return (code == RAW ? RAW_BLOCKS : code) * BlockMasks.BYTES;
  }

  /** Where a grain's frame begins in the slot, or would. The header comes first. */
  int startOf(int grain) {
    int start = BlockMasks.BYTES;
    for (int before = 0; before < grain; before++) {
      start += bytesOf(before);
    }
    return start;
  }

  /** The size of the header and all frames. The rest of the slot is a hole. */
  public int storedBytes() {
    return startOf(MAX_GRAINS);
  }
}
