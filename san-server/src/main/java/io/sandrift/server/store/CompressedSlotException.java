package io.sandrift.server.store;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a change that has met a compressed main extent. It passes through the stripe unit's lock
 * to the {@link UnitRewriter}, which decompresses the unit, and repeats the change. It names the
 * blocks that the change replaces, since the rewriter needn't be able to read those.
 */
final class CompressedSlotException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The whole blocks that a change is about to put into a main extent. */
  interface NewBlocks {
    NewBlocks NONE = offset -> null;

    /** The block at an offset in the stripe unit; null unless the change replaces all of it. */
    @Nullable ByteBuffer at(int offset);

    /** Borrows the source. */
    static NewBlocks of(int start, ByteBuffer source) {
      ByteBuffer data = source.slice();
      return offset ->
          isWithin(offset, start, data.capacity())
              ? data.slice(offset - start, BlockMasks.BYTES)
              : null;
    }

    static NewBlocks zeros(int start, int length) {
      return offset -> isWithin(offset, start, length) ? Zeros.buffer(BlockMasks.BYTES) : null;
    }

    private static boolean isWithin(int block, int start, int length) {
      return block >= start && block + BlockMasks.BYTES <= start + length;
    }

    default NewBlocks where(IntPredicate offsets) {
      return offset -> offsets.test(offset) ? at(offset) : null;
    }
  }

  private final long slot;
  private final transient NewBlocks newBlocks;
  private final boolean acceptsLoss;

  CompressedSlotException(long slot, NewBlocks newBlocks) {
    this(slot, newBlocks, false);
  }

  private CompressedSlotException(long slot, NewBlocks newBlocks, boolean acceptsLoss) {
    super("slot " + slot + " is compressed", null, false, false);
    this.slot = slot;
    this.newBlocks = newBlocks;
    this.acceptsLoss = acceptsLoss;
  }

  /**
   * Lets a change abandon the frames that the disk can't read, if a condition holds.
   *
   * @param acceptsLoss true only if another copy has those frames, or if waiting has been in vain
   */
  static Supplier<IoStatus> acceptingLossIf(boolean acceptsLoss, Supplier<IoStatus> change) {
    return () -> {
      try {
        return change.get();
      } catch (CompressedSlotException e) {
        throw new CompressedSlotException(e.slot, e.newBlocks, acceptsLoss);
      }
    };
  }

  long slot() {
    return slot;
  }

  NewBlocks newBlocks() {
    return newBlocks;
  }

  boolean acceptsLoss() {
    return acceptsLoss;
  }
}
