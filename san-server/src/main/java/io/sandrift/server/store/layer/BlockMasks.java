package io.sandrift.server.store.layer;

import java.util.ArrayList;
import java.util.List;

/**
 * Functions on bit masks that select 4 KiB blocks within a 64 KiB grain. Bit 0 is the first block.
 * Offsets are bytes from the stripe unit's start.
 */
public final class BlockMasks {

  public static final int BYTES = 4096;
  public static final int PER_GRAIN = 16;
  public static final int GRAIN_BYTES = PER_GRAIN * BYTES;
  public static final int ALL = (1 << PER_GRAIN) - 1;

  private BlockMasks() {}

  public static int grainOf(int offset) {
    return offset / GRAIN_BYTES;
  }

  /** The block that holds a byte. */
  public static int at(int offset) {
    return 1 << (offset / BYTES % PER_GRAIN);
  }

  /** The blocks of a grain that a range touches. */
  public static int touched(int grain, int offset, int length) {
    int from = Math.max(0, offset - grain * GRAIN_BYTES);
    int to = Math.min(GRAIN_BYTES, offset + length - grain * GRAIN_BYTES);
    return from >= to ? 0 : (2 << ((to - 1) / BYTES)) - (1 << (from / BYTES));
  }

  /** Where the block after a byte's begins. */
  public static int next(int offset) {
    return (offset / BYTES + 1) * BYTES;
  }

  /** The mask's runs of adjacent blocks, in ascending order. */
  public static List<Run> runs(int grain, int mask) {
    List<Run> runs = new ArrayList<>(2);
    for (int rest = mask; rest != 0; ) {
      int first = Integer.numberOfTrailingZeros(rest);
      int count = Integer.numberOfTrailingZeros(~(rest >> first));
      runs.add(new Run(grain * GRAIN_BYTES + first * BYTES, count * BYTES));
      rest &= -1 << (first + count);
    }
    return runs;
  }

  /** Adjacent blocks of one grain, in bytes. */
  public record Run(int offset, int length) {}
}
