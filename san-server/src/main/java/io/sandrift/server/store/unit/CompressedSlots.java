package io.sandrift.server.store.unit;

import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.compression.CompressedSlot;
import io.sandrift.server.store.compression.FrameTable;
import io.sandrift.server.store.index.ExtentIndex;
import io.sandrift.server.store.index.FramesRecord;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.index.StoredBitmap;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.unit.CompressedSlotException.NewBlocks;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Knows which main extents of one volume are compressed, and which are being rewritten. Memory
 * always has the former; the sizes of their frames are read from the index on demand. Safe for all
 * threads. Callers hold the stripe unit's lock.
 */
public final class CompressedSlots {
  /** A rewrite's claim on the slot that it has read. */
  public static final class Claim {
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean isOutdated;

    /** Whether the slot was changed or freed since. */
    public boolean isOutdated() {
      return isOutdated;
    }
  }

  private final ExtentIndex index;
  private final VolumeSummary volume;
  private final SlotPool pool;
  private final StoredBitmap compressed;
  private final UnitMap frames;
  private final Map<Long, Claim> claims = new ConcurrentHashMap<>();

  public CompressedSlots(ExtentIndex index, StoreCache cache, SlotPool pool, VolumeSummary volume) {
    this.index = index;
    this.volume = volume;
    this.pool = pool;
    this.compressed = index.summary().compressed(volume.unitBytes());
    this.frames = new UnitMap(cache, compressed::get, this::readFrames);
  }

  private void readFrames(long first, long end, UnitMap.Sink sink) throws RocksDBException {
    index.readFrames(volume.id(), first, end).forEach((slot, its) -> sink.put(slot, its.codes()));
  }

  public Savings savings() {
    return volume.totals().savings();
  }

  /** Needs no I/O. */
  public boolean contains(long mainExtent) {
    return savings().isAny() && mainExtent >= 0 && compressed.get(mainExtent);
  }

  /** Null for a plain main extent. May read the index. */
  @Nullable CompressedSlot find(long mainExtent) {
    return contains(mainExtent) ? reader(mainExtent, frames.get(mainExtent)) : null;
  }

  /** Null if only the index knows its frames. */
  @Nullable CompressedSlot peek(long mainExtent) {
    return reader(mainExtent, frames.peek(mainExtent));
  }

  private @Nullable CompressedSlot reader(long mainExtent, long codes) {
    return codes == UnitMap.NONE || codes == UnitMap.UNKNOWN
        ? null
        : new CompressedSlot(pool, mainExtent, new FrameTable(codes));
  }

  /** The record that is to be deleted with a main extent; null for a plain one. */
  @Nullable FramesRecord recordOf(long mainExtent) throws RocksDBException {
    return contains(mainExtent)
        ? index.readFrames(volume.id(), mainExtent, mainExtent + 1).get(mainExtent)
        : null;
  }

  /** Follows the index. */
  void added(long mainExtent, FramesRecord record) {
    frames.put(mainExtent, record.codes());
  }

  void freed(long mainExtent) {
    frames.put(mainExtent, UnitMap.NONE);
    outdate(mainExtent);
  }

  /**
   * @throws CompressedSlotException if it can't be changed in place
   */
  public void beginChange(long mainExtent) {
    if (contains(mainExtent)) {
      throw new CompressedSlotException(mainExtent, NewBlocks.NONE);
    }
    outdate(mainExtent);
  }

  private void outdate(long mainExtent) {
    Claim claim = claims.isEmpty() ? null : claims.get(mainExtent);
    if (claim != null) {
      claim.isOutdated = true;
    }
  }

  /** Null if another rewrite has the slot. Otherwise {@link #release} must follow. */
  public @Nullable Claim claim(long mainExtent) {
    Claim claim = new Claim();
    return claims.putIfAbsent(mainExtent, claim) == null ? claim : null;
  }

  public void release(long mainExtent) {
    Objects.requireNonNull(claims.remove(mainExtent)).ended.complete(true);
  }

  /** Waits for the other rewrite, with no lock held. */
  public void awaitRelease(long mainExtent) {
    Claim claim = claims.get(mainExtent);
    if (claim != null) {
      claim.ended.join();
    }
  }
}
