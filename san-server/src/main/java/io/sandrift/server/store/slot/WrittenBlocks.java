package io.sandrift.server.store.slot;

import static io.sandrift.server.store.checksum.BlockChecksum.BLOCK_BYTES;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bitmap of the blocks of one extent file that take disk space. It is kept in the file {@code
 * written-SIZE-N}. The bits are used only for space accounting: no read, write or copy depends on
 * them. So they are synced only at shutdown, and their failure fails no request. Safe for all
 * threads.
 *
 * <p>The bits of logged writes wait in memory for the write log's checkpoint, so that many share
 * one write to the file. After a kill, the log's records tell which of them to set again.
 *
 * <p>A slot is <em>uncounted</em> while its volume's total doesn't include it, and its changes are
 * then not reported. So a volume can be counted while it is being written.
 */
final class WrittenBlocks implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(WrittenBlocks.class);

  /** Whole slots of every size, whose bits fill a page. */
  private static final int PAGE_BLOCKS = 4096 * Byte.SIZE;

  /** Whole slots of every size, whose bits wait in memory together. */
  private static final int LINE_BLOCKS = 4096;

  /** They take 128 KiB. */
  private static final int MAX_UNSAVED_LINES = 256;

  private final FileLayer layer;
  private final Path path;
  private final int slotBlocks;

  // Guarded by this.
  private @Nullable ExtentFile file;
  private BitSet uncounted = new BitSet(0);
  private boolean hasFailed;

  /** The lines that have bits which the file lacks, by their first block. */
  private final Map<Integer, BitSet> unsaved = new HashMap<>();

  /** The blocks that have changed since a measurement began. */
  private @Nullable BitSet changed;

  WrittenBlocks(FileLayer layer, Path path, int slotBytes) {
    this.layer = layer;
    this.path = path;
    this.slotBlocks = slotBytes / BLOCK_BYTES;
  }

  synchronized void setUncounted(BitSet slots) {
    uncounted = slots;
  }

  /** Counts a slot, and returns its bytes; -1 if it is counted already. */
  synchronized int count(int slot) {
    if (!uncounted.get(slot)) {
      return -1;
    }
    uncounted.clear(slot);
    if (uncounted.isEmpty()) {
      uncounted = new BitSet(0);
    }
    return bytes(slot, 0, slotBlocks);
  }

  /** For a slot that gets a new owner. */
  synchronized void reset(int slot) {
    uncounted.clear(slot);
    set(slot, 0, slotBlocks, false);
  }

  /** The bytes that a slot's blocks take, from one to before another. */
  synchronized int bytes(int slot, int from, int to) {
    int first = slot * slotBlocks;
    return read(first, first + to).get(from, to).cardinality() * BLOCK_BYTES;
  }

  /** A slot's written blocks; all of them while it is uncounted, since the bits may be lost. */
  synchronized BitSet blocks(int slot) {
    if (uncounted.get(slot)) {
      BitSet all = new BitSet();
      all.set(0, slotBlocks);
      return all;
    }
    return read(slot * slotBlocks, (slot + 1) * slotBlocks);
  }

  /** Returns by how many bytes the total of the slot's volume changes. */
  synchronized int set(int slot, int from, int to, boolean isWritten) {
    if (from >= to) {
      return 0;
    }
    int first = slot * slotBlocks;
    BitSet line = unsaved.get(lineOf(first));
    if (line != null) {
      int more = change(slot, from, to, isWritten, line, lineOf(first));
      if (more != 0) {
        unsaved.remove(lineOf(first));
        write(lineOf(first), lineOf(first) + LINE_BLOCKS, line);
      }
      return counted(slot, more);
    }
    BitSet bits = read(first, first + to);
    int more = change(slot, from, to, isWritten, bits, first);
    if (more != 0) {
      write(first, first + to, bits);
    }
    return counted(slot, more);
  }

  /** As {@link #set}, for a logged write. The file gets the bits by the next {@link #save}. */
  synchronized int setLater(int slot, int from, int to) {
    int start = lineOf(slot * slotBlocks);
    BitSet line = unsaved.get(start);
    if (line == null) {
      if (unsaved.size() >= MAX_UNSAVED_LINES) {
        save();
      }
      line = read(start, start + LINE_BLOCKS);
      unsaved.put(start, line);
    }
    return counted(slot, change(slot, from, to, true, line, start));
  }

  /**
   * Returns how many more bits are set.
   *
   * @param start the block of the first of these bits
   */
  private int change(int slot, int from, int to, boolean isWritten, BitSet bits, int start) {
    int first = slot * slotBlocks;
    if (changed != null) {
      changed.set(first + from, first + to);
    }
    int at = first - start;
    int before = bits.get(at + from, at + to).cardinality();
    bits.set(at + from, at + to, isWritten);
    return (isWritten ? to - from : 0) - before;
  }

  private int counted(int slot, int blocks) {
    return uncounted.get(slot) ? 0 : blocks * BLOCK_BYTES;
  }

  private static int lineOf(int block) {
    return block - block % LINE_BLOCKS;
  }

  /** Writes the bits that wait in memory. They then survive a kill. */
  synchronized void save() {
    unsaved.forEach((start, line) -> write(start, start + LINE_BLOCKS, line));
    unsaved.clear();
  }

  /**
   * Corrects the bits of the uncounted slots by asking the file system for its holes. Reads no
   * data, and holds no lock while it asks. One thread at a time.
   */
  void measure(ExtentFile extents) throws IOException {
    BitSet meanwhile = new BitSet();
    synchronized (this) {
      changed = meanwhile;
    }
    try {
      BitSet found = new BitSet();
      for (long at = extents.nextData(0); at >= 0 && at < FileLayer.FILE_BYTES; ) {
        long end = Math.min(FileLayer.FILE_BYTES, Math.max(at + 1, extents.nextHole(at)));
        found.set((int) (at / BLOCK_BYTES), (int) ((end + BLOCK_BYTES - 1) / BLOCK_BYTES));
        at = extents.nextData(end);
      }
      for (int first = 0; first < FileLayer.FILE_BYTES / BLOCK_BYTES; first += PAGE_BLOCKS) {
        correct(first, found.get(first, first + PAGE_BLOCKS), meanwhile);
      }
    } finally {
      synchronized (this) {
        changed = null;
      }
    }
  }

  private synchronized void correct(int first, BitSet found, BitSet meanwhile) {
    BitSet unsure = new BitSet();
    uncounted.get(first / slotBlocks, (first + PAGE_BLOCKS) / slotBlocks).stream()
        .forEach(slot -> unsure.set(slot * slotBlocks, (slot + 1) * slotBlocks));
    unsure.andNot(meanwhile.get(first, first + PAGE_BLOCKS));
    if (unsure.isEmpty()) {
      return;
    }
    save();
    BitSet bits = read(first, first + PAGE_BLOCKS);
    found.xor(bits);
    found.and(unsure);
    if (!found.isEmpty()) {
      bits.xor(found);
      write(first, first + PAGE_BLOCKS, bits);
    }
  }

  synchronized void sync() throws IOException {
    save();
    if (file != null) {
      file.sync();
    }
  }

  /** Whether some bits may be wrong. */
  synchronized boolean hasFailed() {
    return hasFailed;
  }

  @Override
  public synchronized void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }

  /** From the first block of a slot on, in whole bytes. */
  private BitSet read(int first, int end) {
    BitSet line = unsaved.get(lineOf(first));
    if (line != null) {
      return line.get(first - lineOf(first), end - lineOf(first));
    }
    ByteBuffer bytes = ByteBuffer.allocate(bytesFor(end - first));
    try {
      file().read(bytes, first / Byte.SIZE);
    } catch (IOException e) {
      failed(e);
    }
    return BitSet.valueOf(bytes.array());
  }

  private void write(int first, int end, BitSet bits) {
    try {
      byte[] bytes = Arrays.copyOf(bits.toByteArray(), bytesFor(end - first));
      file().write(ByteBuffer.wrap(bytes), first / Byte.SIZE);
    } catch (IOException e) {
      failed(e);
    }
  }

  private static int bytesFor(int bits) {
    return (bits + Byte.SIZE - 1) / Byte.SIZE;
  }

  private ExtentFile file() throws IOException {
    if (file == null) {
      file = layer.open(path);
    }
    return file;
  }

  private void failed(IOException e) {
    if (!hasFailed) {
      LOG.warn(
          "{} can't be used, so space may be miscounted until a restart: {}", path, e.toString());
    }
    hasFailed = true;
  }
}
