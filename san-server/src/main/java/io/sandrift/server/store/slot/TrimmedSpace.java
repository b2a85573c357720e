package io.sandrift.server.store.slot;

import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How much hosts have trimmed within slots that are still in use. That space is back with the file
 * system, and doesn't count as used. Safe for all threads; one at a time changes a slot's count.
 *
 * <pre>
 *   trimmed-SIZE-N   format (2), then for each slot of that extent file its trimmed blocks (2)
 * </pre>
 *
 * <p>The files are never synced: a wrong count only misstates the use, until its slot is freed.
 */
final class TrimmedSpace implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(TrimmedSpace.class);
  private static final char FORMAT = 1;

  /** The counts of one extent file. */
  private final class Counts {
    private final int index;
    private final char[] blocks = new char[slotsPerFile];

    /** Opened at the first change. Guarded by this. */
    private @Nullable ExtentFile file;

    private boolean hasFormat;

    Counts(int index) {
      this.index = index;
    }

    synchronized void save(int slot) throws IOException {
      if (file == null) {
        file = layer.open(paths.apply(index));
      }
      if (!hasFormat) {
        file.truncate(0);
        file.write(encoded(FORMAT), 0);
        hasFormat = true;
      }
      file.write(encoded(blocks[slot]), (slot + 1L) * Character.BYTES);
    }

    synchronized void close() throws IOException {
      if (file != null) {
        file.close();
      }
    }
  }

  private final FileLayer layer;
  private final IntFunction<Path> paths;
  private final int slotsPerFile;
  private final int blocksPerSlot;
  private final Map<Integer, Counts> files = new ConcurrentHashMap<>();
  private final AtomicLong totalBlocks = new AtomicLong();

  TrimmedSpace(FileLayer layer, IntFunction<Path> paths, int slotBytes) {
    this.layer = layer;
    this.paths = paths;
    this.slotsPerFile = (int) (FileLayer.FILE_BYTES / slotBytes);
    this.blocksPerSlot = slotBytes / BlockChecksum.BLOCK_BYTES;
  }

  /** Takes up what the last run has left for one extent file. */
  void load(int index, BitSet owned) {
    ByteBuffer saved = ByteBuffer.allocate((slotsPerFile + 1) * Character.BYTES);
    try {
      if (layer.length(paths.apply(index)) <= 0) {
        return;
      }
      try (ExtentFile file = layer.open(paths.apply(index))) {
        file.read(saved, 0);
      }
    } catch (IOException e) {
      LOG.warn(
          "{} can't be read, so trimmed space counts as used: {}",
          paths.apply(index),
          e.getMessage());
      return;
    }
    if (saved.flip().getChar() != FORMAT) {
      return;
    }
    Counts counts = files.computeIfAbsent(index, Counts::new);
    counts.hasFormat = true;
    for (int slot = 0; slot < slotsPerFile; slot++) {
      counts.blocks[slot] = (char) Math.min(blocksPerSlot, saved.getChar());
      totalBlocks.addAndGet(counts.blocks[slot]);
      if (!owned.get(index * slotsPerFile + slot)) {
        forget((long) index * slotsPerFile + slot);
      }
    }
  }

  long bytes() {
    return totalBlocks.get() * BlockChecksum.BLOCK_BYTES;
  }

  int bytes(long slot) {
    Counts counts = totalBlocks.get() == 0 ? null : files.get((int) (slot / slotsPerFile));
    return counts == null
        ? 0
        : counts.blocks[(int) (slot % slotsPerFile)] * BlockChecksum.BLOCK_BYTES;
  }

  /**
   * @param bytes less than 0 if trimmed space was written again
   */
  void add(long slot, int bytes) {
    int before = bytes(slot) / BlockChecksum.BLOCK_BYTES;
    int after = Math.max(0, Math.min(blocksPerSlot, before + bytes / BlockChecksum.BLOCK_BYTES));
    if (after == before) {
      return;
    }
    Counts counts = files.computeIfAbsent((int) (slot / slotsPerFile), Counts::new);
    counts.blocks[(int) (slot % slotsPerFile)] = (char) after;
    totalBlocks.addAndGet(after - before);
    try {
      counts.save((int) (slot % slotsPerFile));
    } catch (IOException e) {
      LOG.debug("the count of trimmed space is kept in memory only", e);
    }
  }

  void forget(long slot) {
    add(slot, -bytes(slot));
  }

  @Override
  public void close() throws IOException {
    for (Counts counts : files.values()) {
      counts.close();
    }
  }

  private static ByteBuffer encoded(char value) {
    return ByteBuffer.allocate(Character.BYTES).putChar(0, value);
  }
}
