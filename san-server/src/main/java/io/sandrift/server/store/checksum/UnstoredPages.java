package io.sandrift.server.store.checksum;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The pages of checksums for which one disk has no space. It keeps those that were used last. When
 * a page is evicted, or the server restarts, its blocks have no checksums, and are verified against
 * the other copies again. Safe for all threads.
 */
final class UnstoredPages {
  /** They take 16 MiB, and cover 8 GiB of data. */
  static final int MAX_PAGES = 4096;

  private record Key(Object file, int page) {}

  /** The least recently used first. */
  private final Map<Key, long[]> pages = new LinkedHashMap<>(16, 0.75f, true);

  /** Spares a disk with free space the lock. */
  private volatile boolean isEmpty = true;

  synchronized void add(Object file, int page, long[] checksums) {
    pages.put(new Key(file, page), checksums);
    if (pages.size() > MAX_PAGES) {
      pages.remove(pages.keySet().iterator().next());
    }
    isEmpty = false;
  }

  boolean contains(Object file, int page) {
    return get(file, page * ChecksumFile.BLOCKS_PER_PAGE, 0) != null;
  }

  /** The checksums of some blocks of one page; null without that page. */
  long @Nullable [] get(Object file, int first, int count) {
    if (isEmpty) {
      return null;
    }
    synchronized (this) {
      long[] page = pages.get(new Key(file, first / ChecksumFile.BLOCKS_PER_PAGE));
      int from = first % ChecksumFile.BLOCKS_PER_PAGE;
      return page == null ? null : Arrays.copyOfRange(page, from, from + count);
    }
  }

  /** Does nothing without the blocks' page. */
  synchronized void put(Object file, int first, long[] checksums) {
    long[] page = pages.get(new Key(file, first / ChecksumFile.BLOCKS_PER_PAGE));
    if (page != null) {
      System.arraycopy(checksums, 0, page, first % ChecksumFile.BLOCKS_PER_PAGE, checksums.length);
    }
  }

  synchronized void remove(Object file, int page) {
    pages.remove(new Key(file, page));
    isEmpty = pages.isEmpty();
  }
}
