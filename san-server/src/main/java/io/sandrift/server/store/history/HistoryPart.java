package io.sandrift.server.store.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.layer.LayerKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unit in which a partition's data are copied to another disk or server, as in a resync or a
 * move. Snapshots must arrive too, so it holds every stored version of the blocks in its range, and
 * not only the newest.
 *
 * <p>The range is up to 16 adjacent <em>grains</em> (64 KiB each) of one stripe unit, and each
 * grain's versions are a {@link GrainHistory}. A grain with many snapshots may be too large for one
 * part. It then ends this part and begins the next, and {@link #nextBefore} says where to continue.
 *
 * @param firstGrain the number of the first grain within its stripe unit
 * @param doubts the blocks that are unverified; they stay so in the other copy
 * @param isCompressed whether the source keeps the stripe unit compressed; the part itself isn't
 */
public record HistoryPart(
    int firstGrain, List<GrainHistory> grains, List<UnverifiedBlock> doubts, boolean isCompressed) {

  /**
   * @param offset in the unit
   * @param sum the block's {@link BlockChecksum}
   */
  public record UnverifiedBlock(LayerKey layer, int offset, long sum) {}

  /** No part has more grains (1 MiB). */
  public static final int MAX_GRAINS = 16;

  /** Where a part begins. */
  public record Place(int grain, GrainHistory.Cursor cursor) {
    public static Place startOf(int grain) {
      return new Place(grain, GrainHistory.Cursor.FIRST);
    }
  }

  public HistoryPart {
    if (grains.isEmpty() || grains.size() > MAX_GRAINS) {
      throw new IllegalArgumentException(
          "a part has 1 to " + MAX_GRAINS + " grains, not " + grains.size());
    }
  }

  public HistoryPart(int firstGrain, List<GrainHistory> grains) {
    this(firstGrain, grains, List.of(), false);
  }

  /** The grain behind its last. */
  public int endGrain() {
    return firstGrain + grains.size();
  }

  /**
   * Where the next part begins, for a copy that stops before grain {@code end}; null if the copy is
   * complete.
   */
  public @Nullable Place nextBefore(int end) {
    GrainHistory.Cursor more = grains.get(grains.size() - 1).next();
    if (more != null) {
      return new Place(endGrain() - 1, more);
    }
    return endGrain() < end ? Place.startOf(endGrain()) : null;
  }

  /** Whether its last grain has further layers. */
  boolean isUnfinished() {
    return nextBefore(endGrain()) != null;
  }

  public int lengthBytes() {
    return grains.stream().mapToInt(grain -> grain.bytes().readableBytes()).sum();
  }

  public boolean isEmpty() {
    return grains.stream().allMatch(GrainHistory::isEmpty);
  }

  /** Whether another copy may have better blocks. */
  public boolean isDamaged() {
    return !doubts.isEmpty() || grains.stream().anyMatch(GrainHistory::isDamaged);
  }

  /** The same part, in buffers that stay valid until they are released. */
  public HistoryPart retained() {
    return new HistoryPart(
        firstGrain,
        grains.stream().map(grain -> GrainHistory.of(grain.bytes().retainedSlice())).toList(),
        doubts,
        isCompressed);
  }

  /** The same part, in buffers that need no release. */
  public HistoryPart onHeap() {
    return new HistoryPart(
        firstGrain,
        grains.stream()
            .map(grain -> ByteBufUtil.getBytes(grain.bytes()))
            .map(bytes -> GrainHistory.of(Unpooled.wrappedBuffer(bytes)))
            .toList(),
        doubts,
        isCompressed);
  }

  /** All its bytes as one buffer. Releasing that releases the part. */
  public ByteBuf asBuffer() {
    return Unpooled.wrappedUnmodifiableBuffer(
        grains.stream().map(GrainHistory::bytes).toArray(ByteBuf[]::new));
  }

  public void release() {
    grains.forEach(grain -> grain.bytes().release());
  }
}
