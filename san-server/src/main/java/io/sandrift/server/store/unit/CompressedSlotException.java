package io.sandrift.server.store.unit;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a change that has met a compressed main extent. It passes through the stripe unit's lock
 * to the {@code UnitRewriter}, which decompresses the unit, and repeats the change. It names the
 * blocks that the change replaces, since the rewriter needn't be able to read those.
 */
public final class CompressedSlotException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The whole blocks that a change is about to put into a main extent. */
  public interface NewBlocks {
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

  /** Decides about the blocks that a change doesn't replace, and that the disk can't read. */
  public interface Fallback {
    Fallback REFUSE =
        blocks -> {
          throw new IoStatusException(IoStatus.MEDIUM_ERROR);
        };

    /** Only for a change that can't be refused, after it has waited for the disk in vain. */
    Fallback ABANDON = blocks -> Map.of();

    /**
     * Returns the blocks that it has found, by their offsets. The others become damaged.
     *
     * @throws IoStatusException to refuse the change
     */
    Map<Integer, ByteBuffer> find(UnreadableBlocks blocks) throws IoStatusException;

    static Fallback fetchingFrom(@Nullable OtherCopies copies) {
      return copies == null ? REFUSE : blocks -> blocks.fetchFrom(copies);
    }

    /** Gives a change this fallback, in place of {@link #REFUSE}. */
    default Supplier<IoStatus> around(Supplier<IoStatus> change) {
      return () -> {
        try {
          return change.get();
        } catch (CompressedSlotException e) {
          throw new CompressedSlotException(e.slot, e.newBlocks, this);
        }
      };
    }
  }

  private final long slot;
  private final transient NewBlocks newBlocks;
  private final transient Fallback fallback;

  CompressedSlotException(long slot, NewBlocks newBlocks) {
    this(slot, newBlocks, Fallback.REFUSE);
  }

  private CompressedSlotException(long slot, NewBlocks newBlocks, Fallback fallback) {
    super("slot " + slot + " is compressed", null, false, false);
    this.slot = slot;
    this.newBlocks = newBlocks;
    this.fallback = fallback;
  }

  public long slot() {
    return slot;
  }

  public NewBlocks newBlocks() {
    return newBlocks;
  }

  public Fallback fallback() {
    return fallback;
  }
}
