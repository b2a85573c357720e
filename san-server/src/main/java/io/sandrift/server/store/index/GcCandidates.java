package io.sandrift.server.store.index;

import static io.sandrift.server.store.index.StoredBitmap.PAGE_BITS;

import io.sandrift.server.store.cache.StoreCache;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The stripe units of a volume that the snapshot garbage collector still has to visit; at first all
 * of them. Only one bit for each page of stripe units is sure to stay in memory. The bitmap within
 * a page is kept in the cache, and if that is evicted, all stripe units of the page are visited.
 * Safe for all threads.
 */
final class GcCandidates {
  private static final int PAGE_BYTES = 40 + PAGE_BITS / Byte.SIZE;

  private final StoredBitmap allocated;
  private final StoreCache.Section<BitSet> units;

  /** Null until the collector first asks. */
  private @Nullable BitSet pages;

  GcCandidates(StoreCache cache, StoredBitmap allocated) {
    this.allocated = allocated;
    this.units = cache.section();
  }

  /** To be called after the index has changed. */
  synchronized void add(long unit) {
    if (pages == null) {
      return;
    }
    int page = Math.toIntExact(unit / PAGE_BITS);
    BitSet due = pages.get(page) ? units.get(page) : begin(page);
    pages.set(page);
    if (due != null) {
      due.set((int) (unit % PAGE_BITS));
    }
  }

  synchronized void remove(long unit) {
    int page = Math.toIntExact(unit / PAGE_BITS);
    BitSet due = units.get(page);
    if (pages != null && due != null) {
      due.clear((int) (unit % PAGE_BITS));
      if (due.isEmpty()) {
        pages.clear(page);
        units.remove(page);
      }
    }
  }

  /** The first due unit from this one on, or {@link UnitMap#NONE}. */
  synchronized long next(long from) {
    BitSet all = pages();
    for (int page = all.nextSetBit(Math.toIntExact(from / PAGE_BITS));
        page >= 0;
        page = all.nextSetBit(page + 1)) {
      BitSet due = units.get(page);
      if (due == null) {
        due = begin(page);
        due.or(allocated.page(page));
      }
      long first = (long) page * PAGE_BITS;
      int found = due.nextSetBit((int) Math.max(0, from - first));
      if (found >= 0) {
        return first + found;
      }
      if (due.isEmpty()) {
        all.clear(page);
        units.remove(page);
      }
    }
    return UnitMap.NONE;
  }

  private BitSet pages() {
    if (pages == null) {
      BitSet all = new BitSet();
      allocated.pageNumbers().forEach(page -> all.set(Math.toIntExact(page)));
      pages = all;
    }
    return pages;
  }

  private BitSet begin(int page) {
    BitSet due = new BitSet(PAGE_BITS);
    units.put(page, due, PAGE_BYTES);
    return due;
  }
}
