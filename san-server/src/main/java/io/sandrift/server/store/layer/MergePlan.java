package io.sandrift.server.store.layer;

import java.util.List;
import java.util.Map;

/**
 * The garbage collection plan for one grain (64 KiB range) of a stripe unit. Its three steps drop
 * the blocks that no volume or snapshot reads, and merge the grain's snapshot layers. The plan is
 * stated in patches, each of which is one layer's part of the grain. No step changes the data of an
 * existing volume or snapshot, and each step must be durable before the next.
 *
 * @param trimmed step one: the patches without the unread blocks
 * @param copies step two: copies into places that no trimmed patch holds
 * @param merged step three: the final patches
 */
public record MergePlan(
    int grain, Map<LayerKey, Patch> trimmed, List<Copy> copies, Map<LayerKey, Patch> merged) {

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
