package io.sandrift.server.store.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.unit.UnitRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stripe unit's blocks in ascending order, for a copy or a comparison. The kernel does no
 * readahead for reads that bypass the page cache, so this class does it for the main extent. Used
 * by one thread, which holds the stripe unit's lock.
 */
final class UnitReader implements AutoCloseable {

  private static final int AHEAD_BYTES = 1 << 20;

  private final UnitRecords records;
  private final long unit;
  private final ReadSource source;
  private final int end;
  private final ByteBuf ahead = PooledByteBufAllocator.DEFAULT.directBuffer(0);
  private int aheadFrom;
  private int aheadTo;
  private long @Nullable [] aheadFlaws;

  /**
   * @param end the offset in the unit from which on nothing is wanted
   */
  UnitReader(UnitRecords records, long unit, ReadSource source, int end) {
    records.locks().assertHeld(unit);
    this.records = records;
    this.unit = unit;
    this.source = source;
    this.end = end;
  }

  /** Reads whole blocks of one grain; see {@link ChecksummedFile#rescue}. */
  long @Nullable [] read(int slot, int offset, ByteBuffer destination) throws IOException {
    long mainExtent = records.mainExtent(unit);
    if (slot != Patch.MAIN || source == ReadSource.CACHE) {
      return records.slots().rescue(mainExtent, slot, offset, destination, source);
    }
    int length = destination.remaining();
    if (offset < aheadFrom || offset + length > aheadTo) {
      // From the grain's start, since an older layer may want an earlier block of it.
      int from = offset - offset % BlockMasks.GRAIN_BYTES;
      int bytes = Math.min(end - from, AHEAD_BYTES);
      aheadTo = 0;
      ByteBuffer blocks = ahead.ensureWritable(bytes).nioBuffer(0, bytes);
      aheadFlaws = records.slots().rescue(mainExtent, slot, from, blocks, source);
      aheadFrom = from;
      aheadTo = from + bytes;
    }
    destination.put(ahead.nioBuffer(offset - aheadFrom, length));
    if (aheadFlaws == null) {
      return null;
    }
    int first = (offset - aheadFrom) / BlockMasks.BYTES;
    long[] flaws = Arrays.copyOfRange(aheadFlaws, first, first + length / BlockMasks.BYTES);
    return Arrays.stream(flaws).anyMatch(BlockChecksum::isFlawed) ? flaws : null;
  }

  @Override
  public void close() {
    ahead.release();
  }
}
