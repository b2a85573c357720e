package io.sandrift.server.store.index;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A number for each unit of a volume, such as its slot: a cache of the index, in pages that are
 * loaded on first use. Any thread reads. A writer holds the unit's lock, and changes the index
 * first.
 */
public final class UnitMap {
  public static final long NONE = -1;

  /** A page is dropped after so many calls of {@link #age} without a use. */
  public static final int MAX_AGE = 10;

  private static final int PAGE_SHIFT = 9;
  private static final int PAGE_UNITS = 1 << PAGE_SHIFT;
  private static final AtomicReferenceArray<@Nullable Page> NO_PAGES =
      new AtomicReferenceArray<>(0);

  public interface Sink {
    public void put(long unit, long value);
  }

  /** Tells without I/O whether a range within one page may have entries. */
  public interface Filter {
    boolean mayHave(long first, int count);
  }

  public interface Source {
    void read(long first, long end, Sink sink) throws RocksDBException;
  }

  private static final class Page {
    /** Each is the value + 1, so that a new page says NONE. */
    final AtomicLongArray entries = new AtomicLongArray(PAGE_UNITS);

    /** Unguarded: a lost update costs one load. */
    int age;

    long get(long unit) {
      return entries.get((int) unit & (PAGE_UNITS - 1)) - 1;
    }

    void put(long unit, long value) {
      entries.set((int) unit & (PAGE_UNITS - 1), value + 1);
    }
  }

  private final Filter filter;
  private final Source source;

  /** Fair, so that a pass over all pages doesn't starve a request. */
  private final ReentrantLock loading = new ReentrantLock(true);

  /** Changed under that lock. */
  private volatile AtomicReferenceArray<@Nullable Page> pages = NO_PAGES;

  public UnitMap(Filter filter, Source source) {
    this.filter = filter;
    this.source = source;
  }

  /** Whether {@link #get} needs no I/O. */
  public boolean isAtHand(long unit) {
    return loaded(unit) != null || !filter.mayHave(unit, 1);
  }

  /**
   * The unit's value, or {@link #NONE}.
   *
   * @throws UncheckedIOException if the index can't be read
   */
  public long get(long unit) {
    Page page = loaded(unit);
    if (page != null) {
      return page.get(unit);
    }
    return filter.mayHave(unit, 1) ? load(unit).get(unit) : NONE;
  }

  /** As {@link #get}, but takes no lock and does no I/O. */
  long peek(long unit, long ifNotLoaded) {
    Page page = loaded(unit);
    return page == null ? ifNotLoaded : page.get(unit);
  }

  /** Loads the pages of a range that may have entries. */
  void loadAll(long first, long end) {
    for (long unit = first - first % PAGE_UNITS; unit < end; unit += PAGE_UNITS) {
      if (filter.mayHave(unit, PAGE_UNITS)) {
        load(unit);
      }
    }
  }

  public void put(long unit, long value) {
    update(unit, old -> value);
  }

  /** Follows a change of the index. Loads nothing, and so can't fail. */
  void update(long unit, LongUnaryOperator change) {
    Page page = loaded(unit);
    if (page == null) {
      // A load under way may have read the index before the change.
      loading.lock();
      try {
        page = loaded(unit);
      } finally {
        loading.unlock();
      }
    }
    if (page != null) {
      page.put(unit, change.applyAsLong(page.get(unit)));
    }
  }

  /** The first unit of a range that has an entry, or {@link #NONE}. */
  long next(long from, long end) {
    for (long unit = from; unit < end; unit++) {
      if (unit % PAGE_UNITS == 0 && !filter.mayHave(unit, PAGE_UNITS)) {
        unit += PAGE_UNITS - 1;
      } else if (get(unit) != NONE) {
        return unit;
      }
    }
    return NONE;
  }

  /** Drops the pages that weren't used for long. Returns whether any are left. */
  public boolean age() {
    loading.lock();
    try {
      boolean hasPages = false;
      for (int number = 0; number < pages.length(); number++) {
        Page page = pages.get(number);
        if (page != null && ++page.age < MAX_AGE) {
          hasPages = true;
        } else if (page != null) {
          pages.set(number, null);
        }
      }
      if (!hasPages) {
        pages = NO_PAGES;
      }
      return hasPages;
    } finally {
      loading.unlock();
    }
  }

  private @Nullable Page loaded(long unit) {
    AtomicReferenceArray<@Nullable Page> current = pages;
    long number = unit >>> PAGE_SHIFT;
    Page page = number < current.length() ? current.get((int) number) : null;
    if (page != null && page.age != 0) {
      page.age = 0;
    }
    return page;
  }

  private Page load(long unit) {
    loading.lock();
    try {
      Page page = loaded(unit);
      if (page == null) {
        page = new Page();
        long first = unit - unit % PAGE_UNITS;
        source.read(first, first + PAGE_UNITS, page::put);
        add(Math.toIntExact(unit >>> PAGE_SHIFT), page);
      }
      return page;
    } catch (RocksDBException e) {
      throw new UncheckedIOException(
          new IOException("the extent index can't be read: " + e.getMessage(), e));
    } finally {
      loading.unlock();
    }
  }

  private void add(int number, Page page) {
    AtomicReferenceArray<@Nullable Page> old = pages;
    if (number >= old.length()) {
      AtomicReferenceArray<@Nullable Page> longer =
          new AtomicReferenceArray<>(Math.max(number + 1, 2 * old.length()));
      for (int i = 0; i < old.length(); i++) {
        longer.setPlain(i, old.get(i));
      }
      pages = longer;
    }
    pages.set(number, page);
  }
}
