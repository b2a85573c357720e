package io.sandrift.server.store.compression;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Tells which slots of one pool are cold: unwritten in this period and in the whole previous one.
 * It is only in memory, three bits for each slot, so all slots are warm in a run's first period.
 * Reads no clock. Safe for all threads.
 */
public final class SlotAges {
  private final Bits incompressible = new Bits();
  private volatile Bits current = new Bits();
  private volatile @Nullable Bits previous;

  /** Cheap enough for every write. */
  public void wrote(long slot) {
    Bits now = current;
    if (!now.get(slot)) {
      now.set(slot, true);
      incompressible.set(slot, false);
    }
  }

  /** One thread at a time calls it. */
  public void beginPeriod() {
    previous = current;
    current = new Bits();
  }

  public boolean isCold(long slot) {
    Bits before = previous;
    return before != null && !before.get(slot) && !current.get(slot);
  }

  /** Whether it is cold, and hasn't been tried in vain since its last write. */
  public boolean isWorthTrying(long slot) {
    return isCold(slot) && !incompressible.get(slot);
  }

  public void noteIncompressible(long slot) {
    if (!current.get(slot)) {
      incompressible.set(slot, true);
    }
  }

  /** A sparse bitmap that takes no lock. */
  private static final class Bits {
    private static final int PAGE_BITS = 1 << 16;

    private final Map<Integer, AtomicLongArray> pages = new ConcurrentHashMap<>();

    boolean get(long bit) {
      AtomicLongArray page = pages.get((int) (bit / PAGE_BITS));
      return page != null && (page.get(wordOf(bit)) & 1L << bit) != 0;
    }

    void set(long bit, boolean value) {
      if (get(bit) != value) {
        pages
            .computeIfAbsent(
                (int) (bit / PAGE_BITS), none -> new AtomicLongArray(PAGE_BITS / Long.SIZE))
            .getAndUpdate(wordOf(bit), word -> value ? word | 1L << bit : word & ~(1L << bit));
      }
    }

    private static int wordOf(long bit) {
      return (int) (bit % PAGE_BITS / Long.SIZE);
    }
  }
}
