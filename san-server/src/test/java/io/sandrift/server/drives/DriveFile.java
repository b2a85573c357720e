package io.sandrift.server.drives;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Simulates one file as Linux keeps it: pages on the drive, and pages in the cache. A page that a
 * sync has failed to write counts as clean, and shows the drive's old bytes once it is dropped. One
 * bad sector fails all cached reads of its folio. Pages are never changed, so that copies share
 * them. Used under a lock.
 */
final class DriveFile {
  static final int PAGE = 4096;
  private static final int SECTOR = 512;
  private static final int FOLIO_PAGES = 16;
  private static final byte[] HOLE = new byte[PAGE];

  final String name;

  /** Whether a write has failed that the next sync is to tell of. */
  boolean hasPendingFailure;

  /** Whether that was in an earlier run. */
  boolean isFailureInherited;

  private final TreeMap<Long, byte[]> stored = new TreeMap<>();
  private final TreeMap<Long, byte[]> cached = new TreeMap<>();
  private final TreeSet<Long> dirty = new TreeSet<>();
  private final Set<Long> unreadable = new HashSet<>();
  private final Set<Long> unwritable = new HashSet<>();

  /** Unreadable until they are written again, or until {@link #recoverSectors}. */
  private final Set<Long> weak = new HashSet<>();

  private long size;
  private long storedSize;
  private long lastStoredPage = -1;
  private int lastSyncedPages;

  /** Gives the page that the next write lands on, or -1 for none. Null if the drive works. */
  private LongUnaryOperator misdirection;

  DriveFile(String name) {
    this.name = name;
  }

  /** The file as the next process finds it. */
  DriveFile copy() {

    DriveFile copy = new DriveFile(name);
    copy.stored.putAll(stored);
    copy.cached.putAll(cached);
    copy.dirty.addAll(dirty);
    copy.unreadable.addAll(unreadable);
    copy.weak.addAll(weak);
    copy.unwritable.addAll(unwritable);
    copy.hasPendingFailure = hasPendingFailure;
    copy.isFailureInherited = hasPendingFailure;
    copy.size = size;
    copy.storedSize = storedSize;
    copy.lastStoredPage = lastStoredPage;
    copy.lastSyncedPages = lastSyncedPages;
    return copy;
  }

  void clearFailure() {
    hasPendingFailure = false;
    isFailureInherited = false;
  }

  long size() {
    return size;
  }

  static LongStream pagesOf(long position, long length) {
    return LongStream.range(position / PAGE, (position + length + PAGE - 1) / PAGE);
  }

  /** The pages of a range that lie within the file. */
  LongStream within(long position, long length) {
    return position >= size
        ? LongStream.of()
        : pagesOf(position, Math.min(length, size - position));
  }

  @SuppressWarnings("ReferenceEquality")
  boolean isHole(long page) {
    return cached.getOrDefault(page, stored.getOrDefault(page, HOLE)) == HOLE;
  }

  boolean needsDrive(long page) {
    return !cached.containsKey(page) && stored.containsKey(page);
  }

  boolean anyPage(Predicate<byte[]> isWanted) {
    return within(0, size)
        .anyMatch(
            page -> isWanted.test(cached.getOrDefault(page, stored.getOrDefault(page, HOLE))));
  }

  boolean isDirty() {

    return !dirty.isEmpty();
  }

  private byte[] load(long page) throws IOException {
    if (needsDrive(page)) {
      cached.put(page, storedPage(page));
    }
    return cached.getOrDefault(page, HOLE);
  }

  private byte[] loadFolio(long page) throws IOException {
    long first = page - page % FOLIO_PAGES;
    for (long other = first; needsDrive(page) && other < first + FOLIO_PAGES; other++) {
      if (isUnreadable(other) && needsDrive(other)) {
        throw new IOException(
            "Input/output error (the folio of page " + page + " of " + name + ")");
      }
    }
    return load(page);
  }

  private boolean isUnreadable(long page) {
    return unreadable.contains(page) || weak.contains(page);
  }

  private byte[] storedPage(long page) throws IOException {
    if (isUnreadable(page)) {
      throw new IOException("Input/output error (page " + page + " of " + name + ")");
    }
    return stored.getOrDefault(page, HOLE);
  }

  void read(ByteBuffer destination, long position) throws IOException {
    read(destination, position, false);
  }

  /** The caller has written the range's dirty pages. */
  void readFromDrive(ByteBuffer destination, long position) throws IOException {
    read(destination, position, true);
  }

  private void read(ByteBuffer destination, long position, boolean isDirect) throws IOException {
    for (long at = position; destination.hasRemaining(); ) {
      int length = Math.min(PAGE - (int) (at % PAGE), destination.remaining());
      byte[] page = at >= size ? HOLE : isDirect ? storedPage(at / PAGE) : loadFolio(at / PAGE);
      destination.put(page, (int) (at % PAGE), length);
      at += length;
    }
  }

  void write(ByteBuffer source, long position) throws IOException {
    for (long at = position; source.hasRemaining(); ) {
      int within = (int) (at % PAGE);
      int length = Math.min(PAGE - within, source.remaining());
      byte[] page = length == PAGE ? new byte[PAGE] : load(at / PAGE).clone();
      source.get(page, within, length);
      change(at / PAGE, page);
      at += length;
      size = Math.max(size, at);
    }
  }

  private void change(long page, byte[] bytes) {
    cached.put(page, bytes);
    dirty.add(page);
  }

  /** Of whole pages. */
  void punch(long position, long length) {
    within(position, length).forEach(page -> change(page, HOLE));
  }

  void truncate(long newSize) {
    punch(newSize, size);
    size = Math.min(size, newSize);
  }

  /** Returns whether the drive has taken all dirty pages of the range. */
  boolean sync(long position, long length, BooleanSupplier takesPage) {
    lastSyncedPages = dirty.isEmpty() ? lastSyncedPages : dirty.size();
    storedSize = size;
    return writeBack(position, length, takesPage);
  }

  /** The same, but the file's length stays as it is on the drive. */
  boolean writeBack(long position, long length, BooleanSupplier takesPage) {
    boolean isWhole = true;
    for (long page :
        List.copyOf(dirty.subSet(position / PAGE, (position + length - 1) / PAGE + 1))) {
      // A hole is in the file system's journal, which forgets nothing.
      if (isHole(page) || (!unwritable.contains(page) && takesPage.getAsBoolean())) {
        store(page, cached.get(page));
      } else {
        isWhole = false;
      }
      dirty.remove(page);
    }
    return isWhole;
  }

  @SuppressWarnings("ReferenceEquality")
  private void store(long page, byte[] bytes) {
    if (misdirection != null && bytes != HOLE) {
      long landing = misdirection.applyAsLong(page);
      misdirection = null;
      stored.computeIfPresent(landing, (its, old) -> bytes);
      return;
    }
    unreadable.remove(page);
    weak.remove(page);
    if (bytes == HOLE) {
      stored.remove(page);
    } else {
      stored.put(page, bytes);
      lastStoredPage = page;
    }
  }

  /** What the kernel does in the background, when it succeeds. */
  void writeBackSome(Random random) {

    for (long page : List.copyOf(dirty)) {
      if (page * PAGE < storedSize && !unwritable.contains(page) && random.nextBoolean()) {
        store(page, cached.get(page));
        dirty.remove(page);
      }
    }
  }

  void dropCleanPages(long position, long length) {
    cached
        .subMap(position / PAGE, (position + length - 1) / PAGE + 1)
        .keySet()
        .removeIf(page -> !dirty.contains(page));
  }

  /** Each dirty sector reaches the drive with that chance. */
  void cutPower(Random random, double chance) {
    for (long page : dirty) {
      if (isHole(page)) {
        store(page, random.nextDouble() < chance ? HOLE : stored.getOrDefault(page, HOLE));
      } else if (!unwritable.contains(page) && chance > 0) {
        byte[] torn = stored.getOrDefault(page, HOLE).clone();
        for (int at = 0; at < PAGE; at += SECTOR) {
          if (random.nextDouble() < chance) {
            System.arraycopy(cached.get(page), at, torn, at, SECTOR);
          }
        }
        store(page, torn);
      }
    }
    dirty.clear();
    cached.clear();
    clearFailure();
    size = random.nextDouble() < chance ? size : storedSize;
    storedSize = size;
    stored.tailMap((size + PAGE - 1) / PAGE).clear();
  }

  /** Has reads of a page fail until it is written again. */
  void makeUnreadable(long page) {
    unreadable.add(page);
  }

  /** Has reads of a page fail until {@link #recoverSectors}, also if the cache has it now. */
  void weaken(long page) {
    weak.add(page);
    dropCleanPages(page * PAGE, PAGE);
  }

  /** The same for the page that was stored last, and a share of the others. */
  void weakenSome(Random random) {
    int oneIn = 4 << random.nextInt(5);
    stored.keySet().stream()
        .filter(page -> page == lastStoredPage || random.nextInt(oneIn) == 0)
        .forEach(this::weaken);
  }

  void recoverSectors() {
    weak.clear();
  }

  /** Has the next write land on another page, or on none for -1. */
  void misdirectTo(long page) {
    misdirection = wanted -> page;
  }

  void makeUnwritable(long page) {
    unwritable.add(page);
  }

  void replaceBadSectors() {
    unwritable.clear();
  }

  /** Damages up to so many pages, which end with the one that was stored last. Returns how many. */
  int damage(Fault fault, int wanted, Random random) {
    // Damage only inside the log's last access looks like a torn write;
    // docs/explanations/failures.md says so.
    int most = name.equals("write-log") ? Math.max(2, wanted + lastSyncedPages - 1) : wanted;
    if (fault == Fault.BAD_SECTOR) {
      return !dirty.isEmpty() && unwritable.add(dirty.first()) ? 1 : 0;
    }
    if (fault == Fault.DROPS_A_WRITE) {
      misdirection = page -> -1;
      return 1;
    }
    if (fault == Fault.MISDIRECTS_A_WRITE) {
      int distance = 1 + random.nextInt(2 * FOLIO_PAGES);
      misdirection = page -> page + distance;
      return 2;
    }
    List<Long> pages =
        List.copyOf(stored.subMap(lastStoredPage - most, false, lastStoredPage, true).keySet());
    for (long page : pages) {
      if (fault == Fault.UNREADABLE) {
        unreadable.add(page);
      } else {
        byte[] noise = new byte[most > 1 ? PAGE : 1 + random.nextInt(SECTOR)];
        Arrays.fill(noise, (byte) -random.nextInt(2));
        if (most == 1 || random.nextBoolean()) {
          random.nextBytes(noise);
        }
        byte[] rotten = stored.get(page).clone();
        System.arraycopy(noise, 0, rotten, random.nextInt(PAGE - noise.length + 1), noise.length);
        stored.put(page, rotten);
      }
    }
    return pages.size();
  }
}
