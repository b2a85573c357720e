package io.sandrift.server.store.log;

import io.sandrift.server.store.checksum.ChecksummedSector;
import io.sandrift.server.store.file.BadSectors;
import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The header of the write log's file. It defines the file's layout, and where the live records
 * begin.
 *
 * <pre>
 *   the header (a page)   its copy (a page)   the ring   space for a batch that passes its end
 * </pre>
 *
 * <p>A <em>position</em> is a byte offset in the ring that keeps growing when the ring wraps
 * around.
 *
 * @param salt new in each run, so that neither old batches nor a host's data can be mistaken for a
 *     batch
 * @param tail the position of the oldest live batch
 * @param tailSum see {@link LogBatch#checksumOfPage}; 0 if it is unknown
 * @param isOfOldFormat whether version 0.5 or 0.6 wrote the log. Its batches then have another
 *     checksum, and it has no overwrite notices.
 */
record LogHeader(
    long salt, int ringBytes, long tail, State state, int tailSum, boolean isOfOldFormat) {

  LogHeader(long salt, int ringBytes, long tail, State state, int tailSum) {
    this(salt, ringBytes, tail, state, tailSum, false);
  }

  enum State {
    LIVE,
    /** The store has the data of all records, so only their marks count. */
    REPLAYED,
    /** The same, but some writes are lost. */
    DAMAGED,
    /** A replay has lost a write, and hasn't ended. */
    LIVE_AND_DAMAGED
  }

  private static final List<State> STATES =
      List.of(State.LIVE, State.REPLAYED, State.DAMAGED, State.LIVE_AND_DAMAGED);
  static final int PAGE_BYTES = 4096;
  private static final int COPIES = 2;

  static long fileBytes(int ringBytes) {
    return (long) COPIES * PAGE_BYTES + ringBytes + LogBatch.MAX_BYTES;
  }

  static int inPages(int bytes) {
    return (bytes + PAGE_BYTES - 1) & -PAGE_BYTES;
  }

  /** A buffer that can be written past the page cache. */
  static ByteBuffer aligned(int bytes) {
    return ByteBuffer.allocateDirect(bytes + PAGE_BYTES).alignedSlice(PAGE_BYTES).slice(0, bytes);
  }

  boolean isLive() {
    return state == State.LIVE || state == State.LIVE_AND_DAMAGED;
  }

  boolean isDamaged() {
    return state == State.DAMAGED || state == State.LIVE_AND_DAMAGED;
  }

  long offsetOf(long position) {
    return (long) COPIES * PAGE_BYTES + position % ringBytes;
  }

  int pageOf(long position) {
    return (int) (position % ringBytes / PAGE_BYTES);
  }

  /** Where the batch after one of this length begins. */
  long after(long position, int length) {
    return Math.min(position + inPages(length), position - position % ringBytes + ringBytes);
  }

  private ByteBuffer encode(ByteBuffer page) {
    page.clear().putLong(salt).putInt(ringBytes).putLong(tail).put((byte) STATES.indexOf(state));
    ChecksummedSector.seal(page.putInt(tailSum).put((byte) (isOfOldFormat ? 0 : 1)));
    return page;
  }

  /**
   * Writes one copy after the other, so that one of them is always whole. See {@link
   * #writeDurably}.
   */
  boolean write(ExtentFile file, ByteBuffer page) throws IOException {
    encode(page);
    return writeDurably(file, page.clear(), 0) && writeDurably(file, page.clear(), PAGE_BYTES);
  }

  /** The same at a start. A copy on a bad sector becomes a hole, so that the other one counts. */
  void writeAtStart(ExtentFile file, BadSectors badSectors) throws IOException {
    ByteBuffer page = encode(ByteBuffer.allocate(PAGE_BYTES));
    for (int copy = 0; copy < COPIES; copy++) {
      long offset = (long) copy * PAGE_BYTES;
      if (!badSectors.attempt(() -> file.writeDurably(page.clear(), offset))) {
        if (!file.punch(offset, PAGE_BYTES)) {
          throw new IOException("the header of the write log can't be written");
        }
        file.sync();
      }
    }
  }

  /**
   * Returns false if the write lacks space, as in a file that shares its blocks with a copy. Unlike
   * a failed sync, that loses nothing.
   */
  static boolean writeDurably(ExtentFile file, ByteBuffer pages, long offset) throws IOException {
    try {
      file.write(pages, offset);
    } catch (IOException e) {
      if (DiskSpace.isOutOfSpace(e)) {
        return false;
      }
      throw e;
    }
    file.sync();
    return true;
  }

  /** The newer copy, since a drive may have dropped a write. Null if both are damaged. */
  static @Nullable LogHeader read(ExtentFile file, BadSectors badSectors) throws IOException {
    LogHeader first = readCopy(file, 0, badSectors);
    LogHeader second = readCopy(file, PAGE_BYTES, badSectors);
    return first == null || (second != null && second.isNewerThan(first)) ? second : first;
  }

  private boolean isNewerThan(LogHeader other) {
    return salt == other.salt && (tail == other.tail ? stage() > other.stage() : tail > other.tail);
  }

  /** The states in the order in which a log passes them. */
  private int stage() {
    return switch (state) {
      case LIVE -> 0;
      case LIVE_AND_DAMAGED -> 1;
      case REPLAYED, DAMAGED -> 2;
    };
  }

  private static @Nullable LogHeader readCopy(ExtentFile file, long offset, BadSectors badSectors)
      throws IOException {
    ByteBuffer sector = ChecksummedSector.empty();
    if (!badSectors.attemptUntilTimeout(() -> file.readFromDisk(sector.clear(), offset))
        || !ChecksummedSector.isIntact(sector.clear())) {
      return null;
    }
    return new LogHeader(
        sector.getLong(),
        sector.getInt(),
        sector.getLong(),
        STATES.get(sector.get()),
        sector.getInt(),
        sector.get() == 0);
  }
}
