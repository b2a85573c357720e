package io.sandrift.server.store.layer;

import java.util.ArrayList;
import java.util.List;

/** Masks of a piece's blocks: bit 0 is the first block. Offsets are bytes from the unit's start. */
public final class BlockMasks {

  public static final int BYTES = 4096;
  public static final int PER_PIECE = 16;
  public static final int PIECE_BYTES = PER_PIECE * BYTES;
  public static final int ALL = (1 << PER_PIECE) - 1;

  private BlockMasks() {}

  public static int pieceOf(int offset) {
    return offset / PIECE_BYTES;
  }

  /** The block that holds a byte. */
  public static int at(int offset) {
    return 1 << (offset / BYTES % PER_PIECE);
  }

  /** The blocks of a piece that a range touches. */
  public static int touched(int piece, int offset, int length) {
    int from = Math.max(0, offset - piece * PIECE_BYTES);
    int to = Math.min(PIECE_BYTES, offset + length - piece * PIECE_BYTES);
    return from >= to ? 0 : (2 << ((to - 1) / BYTES)) - (1 << (from / BYTES));
  }

  /** Where the block after a byte's begins. */
  public static int next(int offset) {
    return (offset / BYTES + 1) * BYTES;
  }

  /** The mask's runs of adjacent blocks, in ascending order. */
  public static List<Run> runs(int piece, int mask) {
    List<Run> runs = new ArrayList<>(2);
    for (int rest = mask; rest != 0; ) {
      int first = Integer.numberOfTrailingZeros(rest);
      int count = Integer.numberOfTrailingZeros(~(rest >> first));
      runs.add(new Run(piece * PIECE_BYTES + first * BYTES, count * BYTES));
      rest &= -1 << (first + count);
    }
    return runs;
  }

  /** Adjacent blocks of one piece, in bytes. */
  public record Run(int offset, int length) {}
}
