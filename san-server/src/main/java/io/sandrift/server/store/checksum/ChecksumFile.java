package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link BlockChecksum}s of one extent file: 8 bytes a block, in a sparse file. Each call stays
 * within one page of it. Any thread may read; one at a time changes a page.
 *
 * <p>Short reads go through a {@link ChecksumCache}. The file isn't mapped into memory: Java
 * reports an unreadable page of a mapping as an error at some later point of the thread.
 *
 * <p>A page for which the disk has no space is kept among the {@link UnstoredPages}.
 */
final class ChecksumFile implements Closeable {

  private static final Logger LOG = LoggerFactory.getLogger(ChecksumFile.class);

  private static final int MAX_LOGGED = 10;
  private static final int PAGE_BYTES = 4096;

  static final int BLOCKS_PER_PAGE = PAGE_BYTES / Long.BYTES;

  private static final int PAGES =
      (int) (FileLayer.FILE_BYTES / BlockChecksum.BLOCK_BYTES / BLOCKS_PER_PAGE);

  private static final int UNKNOWN = 0;
  private static final int HOLE = 1;
  private static final int PRESENT = 2;
  private static final int STATE_MASK = 3;
  private static final int STATES_PER_INT = Integer.SIZE / 2;

  /** Direct, so that the system reads and writes it in place. */
  private static final ThreadLocal<ByteBuffer> SCRATCH =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(PAGE_BYTES));

  private final ExtentFile file;
  private final ChecksumCache cache;
  private final UnstoredPages unstored;
  private final Path path;

  /** The pages in which a read has found entries that are no checksums. */
  private final Set<Integer> damagedPages = ConcurrentHashMap.newKeySet();

  /** The blocks whose checksum on the disk may be of the kind "withheld". */
  private final DamagedBlocks withheld = new DamagedBlocks();

  /** Stands for the file in the cache, which outlives it. */
  private final Object key = new Object();

  /** Two bits for each page, since a large server has thousands of these files open. */
  private final AtomicIntegerArray states = new AtomicIntegerArray(PAGES / STATES_PER_INT);

  /** At first true, since the last run may have left changes in the page cache. */
  private volatile boolean isChanged = true;

  ChecksumFile(Path path, ExtentFile file, ChecksumCache cache, UnstoredPages unstored) {
    this.unstored = unstored;
    this.cache = cache;
    this.file = file;
    this.path = path;
  }

  /** How many pages were found damaged in this run, by rot or by a misdirected write. */
  int damagedPages() {
    return damagedPages.size();
  }

  /** Without its page a block has no checksum, and takes none. */
  boolean hasPage(int page) throws IOException {
    return isStored(page) || unstored.contains(key, page);
  }

  /** Whether the file has the page. */
  boolean isStored(int page) throws IOException {
    if (stateOf(page) == UNKNOWN) {
      loadState(page);
    }
    return stateOf(page) == PRESENT;
  }

  private int stateOf(int page) {
    return (states.get(page / STATES_PER_INT) >>> shiftOf(page)) & STATE_MASK;
  }

  private void setState(int page, int state) {
    int shift = shiftOf(page);
    states.updateAndGet(
        page / STATES_PER_INT, all -> (all & ~(STATE_MASK << shift)) | (state << shift));
  }

  /** Changes only a page that wasn't looked at. */
  private void setFirstState(int page, int state) {
    int shift = shiftOf(page);
    states.updateAndGet(
        page / STATES_PER_INT,
        all -> ((all >>> shift) & STATE_MASK) == UNKNOWN ? all | (state << shift) : all);
  }

  private static int shiftOf(int page) {
    return page % STATES_PER_INT * 2;
  }

  private void loadState(int page) throws IOException {
    if (!file.isKnownHole((long) page * PAGE_BYTES, PAGE_BYTES)) {

      setFirstState(page, PRESENT);
      return;
    }
    int end = (long) page * PAGE_BYTES >= file.size() ? PAGES : page + 1;
    for (int hole = page; hole < end; hole++) {
      setFirstState(hole, HOLE);
    }
  }

  /** Adds a page in memory, in which all blocks have the same checksum. */
  void addUnstoredPage(int page, long sum) {
    unstored.add(key, page, pageOf(sum));
  }

  private static long[] pageOf(long sum) {
    long[] checksums = new long[BLOCKS_PER_PAGE];
    Arrays.fill(checksums, sum);
    return checksums;
  }

  /**
   * Adds a page to the file.
   *
   * @param sum the checksum of all its blocks, unless memory has the page
   */
  void storePage(int page, long sum) throws IOException {
    int first = page * BLOCKS_PER_PAGE;
    long[] known = unstored.get(key, first, BLOCKS_PER_PAGE);
    try {
      write(first, known != null ? known : pageOf(sum), false);
      setState(page, PRESENT);
      unstored.remove(key, page);
    } catch (IOException e) {
      setState(page, UNKNOWN); // a part of it may be there
      throw e;
    }
  }

  /** Forgets the checksums of whole pages, and gives their space back if that can be done. */
  void dropPages(int first, int count) throws IOException {
    boolean isPunched = file.punch((long) first * PAGE_BYTES, (long) count * PAGE_BYTES);
    for (int page = first; page < first + count; page++) {
      unstored.remove(key, page);
      if (isPunched) {
        setState(page, HOLE);
      } else {
        put(page * BLOCKS_PER_PAGE, new long[BLOCKS_PER_PAGE]);
      }
    }
  }

  long[] get(int first, int count) throws IOException {
    return Objects.requireNonNull(get(first, count, true));
  }

  /** Null if it may not wait, and the file is known to need the disk. */
  long @Nullable [] get(int first, int count, boolean mayWait) throws IOException {
    if (!isStored(first / BLOCKS_PER_PAGE)) {
      long[] known = unstored.get(key, first, count);
      return known != null ? known : new long[count];
    }
    return ChecksumCache.isInOneLine(first, count)
        ? cache.get(key, first, count, from -> read(from, ChecksumCache.LINE_BLOCKS, mayWait))
        : read(first, count, mayWait);
  }

  private long @Nullable [] read(int first, int count, boolean mayWait) throws IOException {
    ByteBuffer bytes = SCRATCH.get().clear().limit(count * Long.BYTES);
    if (mayWait) {
      file.readBesideBadSectors(bytes, (long) first * Long.BYTES);
    } else if (!file.readCached(bytes, (long) first * Long.BYTES)) {
      return null;
    }
    long[] checksums = new long[count];
    boolean isDamaged = false;
    for (int i = 0; i < count; i++) {
      long stored = bytes.getLong(i * Long.BYTES);
      checksums[i] = BlockChecksum.unseal(stored, first + i);
      isDamaged |=
          checksums[i] == BlockChecksum.LOST
              && stored != BlockChecksum.seal(checksums[i], first + i);
    }
    noteWithheld(first, checksums);
    if (isDamaged && damagedPages.add(first / BLOCKS_PER_PAGE) && damagedPages() <= MAX_LOGGED) {
      LOG.warn(
          "page {} of {} is damaged, so up to {} blocks are unverified; check the disk",
          first / BLOCKS_PER_PAGE,
          path,
          BLOCKS_PER_PAGE);
    }
    return checksums;
  }

  private void write(int first, long[] checksums, boolean isDurable) throws IOException {
    noteWithheld(first, checksums);
    boolean isWritten = false;
    try {
      if (isDurable) {
        file.writeDurably(sealed(first, checksums), (long) first * Long.BYTES);
      } else {
        file.write(sealed(first, checksums), (long) first * Long.BYTES);
      }
      isWritten = true;
    } finally {
      cache.changed(key, first, checksums, isWritten);
      noteChange();
    }
  }

  long[] getPage(int page) throws IOException {
    return get(page * BLOCKS_PER_PAGE, BLOCKS_PER_PAGE);
  }

  /** In a stored page, the value survives a process crash. */
  void put(int first, long... checksums) throws IOException {
    if (isStored(first / BLOCKS_PER_PAGE)) {
      write(first, checksums, false);
    } else {
      unstored.put(key, first, checksums);
    }
  }

  /**
   * Removes the checksums of blocks that are about to change. A withheld one goes durably: after a
   * power cut, it would let a replica that has missed the change undo it.
   */
  void remove(int first, int count) throws IOException {
    if (!withheld.isAnyIn(first, count)) {
      put(first, new long[count]);
      return;
    }
    putDurably(first, new long[count]);
    for (int i = 0; i < count; i++) {
      withheld.set(first + i, false);
    }
  }

  DamagedBlocks withheld() {
    return withheld;
  }

  private void noteWithheld(int first, long[] checksums) {
    for (int i = 0; i < checksums.length; i++) {
      if (BlockChecksum.isWithheld(checksums[i])) {
        withheld.set(first + i, true);
      }
    }
  }

  private void noteChange() {
    if (!isChanged) {
      isChanged = true;
    }
  }

  /** Whether a checksum was put since the last sync began. */
  boolean isChanged() {
    return isChanged;
  }

  /** Has the disk fetch some pages in one access. */
  void prefetch(int firstPage, int count) {
    file.advise((long) firstPage * PAGE_BYTES, (long) count * PAGE_BYTES, true);
  }

  void putDurably(int first, long... checksums) throws IOException {
    if (!isStored(first / BLOCKS_PER_PAGE)) {
      storePage(first / BLOCKS_PER_PAGE, BlockChecksum.NONE);
    }
    write(first, checksums, true);
  }

  void sync() throws IOException {
    isChanged = false;
    file.sync();
  }

  @Override
  public void close() throws IOException {

    file.close();
  }

  private static ByteBuffer sealed(int first, long[] checksums) {
    ByteBuffer bytes = SCRATCH.get().clear();
    for (int i = 0; i < checksums.length; i++) {
      bytes.putLong(BlockChecksum.seal(checksums[i], first + i));
    }
    return bytes.flip();
  }
}
