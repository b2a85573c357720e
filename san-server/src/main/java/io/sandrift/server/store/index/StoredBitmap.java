package io.sandrift.server.store.index;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A sparse bitmap, such as that of the stripe units in use, that is held in memory and persisted in
 * a store's index as one record for each page of bits. Any thread may read it. An {@link
 * IndexBatch} changes it by replacing whole pages.
 */
public final class StoredBitmap {
  static final int PAGE_BITS = 2048;

  private static final BitSet EMPTY = new BitSet(0);

  /**
   * Recent pages of all bitmaps, by their hash, so that equal ones are in memory once. Where a
   * volume is written all over, its pages are full, or repeat the pattern of a disk's partitions.
   */
  private static final AtomicReferenceArray<@Nullable BitSet> RECENT =
      new AtomicReferenceArray<>(1021);

  private final byte[] keyPrefix;
  private final Map<Long, BitSet> pages = new ConcurrentHashMap<>(2);
  private volatile long limit;

  StoredBitmap(byte[] keyPrefix) {
    this.keyPrefix = keyPrefix;
  }

  public boolean get(long bit) {
    return page(bit / PAGE_BITS).get((int) (bit % PAGE_BITS));
  }

  /** The first set bit from this one on, or -1. Looks at each page once, and not at each bit. */
  public long next(long from) {
    int within = (int) (from % PAGE_BITS);
    for (long page = from / PAGE_BITS; page * PAGE_BITS < limit; page++) {
      int found = page(page).nextSetBit(within);
      if (found >= 0) {
        return page * PAGE_BITS + found;
      }
      within = 0;
    }
    return -1;
  }

  /** No bit from this one on is set. */
  public long limit() {
    return limit;
  }

  /** The numbers of the pages that have a bit set. */
  Set<Long> pageNumbers() {
    return pages.keySet();
  }

  /** The caller must not change it. */
  BitSet page(long number) {
    return pages.getOrDefault(number, EMPTY);
  }

  void putPage(long number, BitSet bits) {
    if (bits.isEmpty()) {
      pages.remove(number);
    } else {
      enter(number, shared(bits));
    }
  }

  private void enter(long number, BitSet bits) {
    limit = Math.max(limit, (number + 1) * PAGE_BITS);
    pages.put(number, bits);
  }

  private static BitSet shared(BitSet bits) {
    int place = Math.floorMod(bits.hashCode(), RECENT.length());
    BitSet recent = RECENT.get(place);
    if (recent != null && recent.equals(bits)) {
      return recent;
    }
    RECENT.set(place, bits);
    return bits;
  }

  /**
   * Sets a bit in place, before any page is put, and while no other thread has the bitmap. Returns
   * false if it was set.
   */
  boolean add(long bit) {
    BitSet page = page(bit / PAGE_BITS);
    int within = (int) (bit % PAGE_BITS);
    if (page.get(within)) {
      return false;
    }
    if (page.isEmpty()) {
      BitSet first = new BitSet();
      first.set(within);
      enter(bit / PAGE_BITS, first);
    } else {
      page.set(within);
    }
    return true;
  }

  boolean containsAll(StoredBitmap other) {
    for (long number : other.pageNumbers()) {
      BitSet missing = other.page(number).get(0, PAGE_BITS);
      missing.andNot(page(number));
      if (!missing.isEmpty()) {
        return false;
      }
    }
    return true;
  }

  public BitSet toBitSet() {
    LongBuffer words = LongBuffer.allocate((int) (limit / Long.SIZE));
    pages.forEach(
        (number, page) -> words.put((int) (number * PAGE_BITS / Long.SIZE), page.toLongArray()));
    return BitSet.valueOf(words);
  }

  byte[] key(long page) {
    return ByteBuffer.allocate(keyPrefix.length + Long.BYTES).put(keyPrefix).putLong(page).array();
  }
}
