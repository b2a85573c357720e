package io.sandrift.server.store.layer;

import java.util.List;
import java.util.Map;

/**
 * How a piece sheds what no view needs, in three steps. No step changes what a live view reads, and
 * each must be durable before the next.
 *
 * @param trimmed first, its patches without the blocks that nobody reads
 * @param copies second, into places that no trimmed patch holds
 * @param merged third, its patches in the end
 */
public record MergePlan(
    int piece, Map<LayerKey, Patch> trimmed, List<Copy> copies, Map<LayerKey, Patch> merged) {

  /**
   * @param from a slot, or {@link Patch#NO_SLOT} for zeros
   */
  public record Copy(int from, int to, int blocks) {}

  public int copiedBytes() {
    return BlockMasks.BYTES
        * copies.stream()
            .filter(copy -> copy.from != Patch.NO_SLOT)
            .mapToInt(copy -> Integer.bitCount(copy.blocks))
            .sum();
  }
}
