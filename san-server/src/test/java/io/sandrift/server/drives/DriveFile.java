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
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * One file as Linux keeps it: pages on the drive, and pages in the cache. A page that a sync has
 * failed to write counts as clean, and shows the drive's old bytes once it is dropped. A mapped
 * file stays in the cache. Pages are never changed, so that copies share them. Used under a lock.
 */
final class DriveFile {
  static final int PAGE = 4096;
  private static final int SECTOR = 512;
  private static final int LEAST_MAPPING = 64 * PAGE;
  private static final byte[] HOLE = new byte[PAGE];

  final String name;

  /** Whether a write has failed that the next sync is to tell of. */
  boolean owesFailure;

  private final TreeMap<Long, byte[]> stored = new TreeMap<>();
  private final TreeMap<Long, byte[]> cached = new TreeMap<>();
  private final TreeSet<Long> dirty = new TreeSet<>();
  private final Set<Long> unreadable = new HashSet<>();
  private final Set<Long> unwritable = new HashSet<>();
  private long size;
  private long storedSize;
  private long lastStoredPage = -1;
  private int lastSyncedPages;
  private byte[] mapping;

  DriveFile(String name) {
    this.name = name;
  }

  /** The file as the next process finds it. */
  DriveFile copy() {
    noticeMappedChanges();
    DriveFile copy = new DriveFile(name);
    copy.stored.putAll(stored);
    copy.cached.putAll(cached);
    copy.dirty.addAll(dirty);
    copy.unreadable.addAll(unreadable);
    copy.unwritable.addAll(unwritable);
    copy.size = size;
    copy.storedSize = storedSize;
    copy.lastStoredPage = lastStoredPage;
    copy.lastSyncedPages = lastSyncedPages;
    return copy;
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
    noticeMappedChanges();
    return !dirty.isEmpty();
  }

  private byte[] load(long page) throws IOException {
    if (needsDrive(page)) {
      if (unreadable.contains(page)) {
        throw new IOException("Input/output error (page " + page + " of " + name + ")");
      }
      cached.put(page, stored.get(page));
    }
    return isMapped(page)
        ? Arrays.copyOfRange(mapping, (int) page * PAGE, (int) (page + 1) * PAGE)
        : cached.getOrDefault(page, HOLE);
  }

  private boolean isMapped(long page) {
    return mapping != null && page < mapping.length / PAGE;
  }

  void read(ByteBuffer destination, long position) throws IOException {
    for (long at = position; destination.hasRemaining(); ) {
      int length = Math.min(PAGE - (int) (at % PAGE), destination.remaining());
      destination.put(at < size ? load(at / PAGE) : HOLE, (int) (at % PAGE), length);
      at += length;
    }
  }

  void write(ByteBuffer source, long position) throws IOException {
    for (long at = position; source.hasRemaining(); ) {
      int within = (int) (at % PAGE);
      int length = Math.min(PAGE - within, source.remaining());
      byte[] page = length == PAGE ? new byte[PAGE] : load(at / PAGE).clone();
      source.get(page, within, length);
      change(at / PAGE, page, within, length);
      at += length;
      size = Math.max(size, at);
    }
  }

  private void change(long page, byte[] bytes, int from, int length) {
    cached.put(page, bytes);
    dirty.add(page);
    if (isMapped(page)) {
      System.arraycopy(bytes, from, mapping, (int) page * PAGE + from, length);
    }
  }

  /** Of whole pages. */
  void punch(long position, long length) {
    within(position, length).forEach(page -> change(page, HOLE, 0, PAGE));
  }

  void truncate(long newSize) {
    punch(newSize, size);
    size = Math.min(size, newSize);
  }

  /** Null if the file has a page that can't be read, which would end a real process. */
  ByteBuffer map(int length) throws IOException {
    if (!unreadable.isEmpty()) {
      return null;
    }
    size = Math.max(size, length);
    if (mapping == null) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.max(length, LEAST_MAPPING));
      read(bytes, 0);
      mapping = bytes.array();
    }
    return ByteBuffer.wrap(mapping).slice(0, length);
  }

  private void noticeMappedChanges() {
    for (long page : mapping == null ? List.<Long>of() : List.copyOf(cached.keySet())) {
      int from = (int) page * PAGE;
      if (isMapped(page) && !Arrays.equals(mapping, from, from + PAGE, cached.get(page), 0, PAGE)) {
        cached.put(page, Arrays.copyOfRange(mapping, from, from + PAGE));
        dirty.add(page);
      }
    }
  }

  /** Returns whether the drive has taken all dirty pages of the range. */
  boolean sync(long position, long length, BooleanSupplier takesPage) {
    noticeMappedChanges();
    boolean isWhole = true;
    lastSyncedPages = dirty.isEmpty() ? lastSyncedPages : dirty.size();
    for (long page :
        List.copyOf(dirty.subSet(position / PAGE, (position + length - 1) / PAGE + 1))) {
      // A hole is in the file system's journal, which forgets nothing.
      if (isHole(page) || (!unwritable.contains(page) && takesPage.getAsBoolean())) {
        store(page, cached.get(page));
      } else {
        isWhole = false;
      }
      // Whether a mapped page is written again with the same bytes can't be seen.
      if (!isMapped(page) || Arrays.equals(cached.get(page), stored.getOrDefault(page, HOLE))) {
        dirty.remove(page);
      }
    }
    storedSize = size;
    return isWhole;
  }

  @SuppressWarnings("ReferenceEquality")
  private void store(long page, byte[] bytes) {
    unreadable.remove(page);
    if (bytes == HOLE) {
      stored.remove(page);
    } else {
      stored.put(page, bytes);
      lastStoredPage = page;
    }
  }

  /** What the kernel does in the background, when it succeeds. */
  void writeBackSome(Random random) {
    noticeMappedChanges();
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
        .removeIf(page -> !dirty.contains(page) && !isMapped(page));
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
    size = random.nextDouble() < chance ? size : storedSize;
    storedSize = size;
    stored.tailMap((size + PAGE - 1) / PAGE).clear();
  }

  /** Damages up to so many pages, which end with the one that was stored last. Returns how many. */
  int damage(Fault fault, int wanted, Random random) {
    // Damage only inside the log's last access looks like a torn write; docs/failures.md says so.
    int most = name.equals("write-log") ? Math.max(2, wanted + lastSyncedPages - 1) : wanted;
    if (fault == Fault.BAD_SECTOR) {
      return !dirty.isEmpty() && unwritable.add(dirty.first()) ? 1 : 0;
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
