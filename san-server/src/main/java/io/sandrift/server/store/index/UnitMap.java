package io.sandrift.server.store.index;

import io.sandrift.server.store.cache.StoreCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A paged cache of the index that maps each stripe unit of a volume to a number, such as its slot.
 * Pages are loaded on first use, and may be evicted at any time. Any thread reads. A writer holds
 * the stripe unit's lock, and changes the index first. The map's own lock is never held during I/O.
 */
public final class UnitMap {
  public static final long NONE = -1;

  /** The answer of {@link #peek} when only the index knows. */
  public static final long UNKNOWN = -2;

  public interface Sink {
    public void put(long unit, long value);
  }

  public interface Source {
    void read(long first, long end, Sink sink) throws RocksDBException;
  }

  /**
   * One thread's page outside the cache. A load may read the index just before a change, so every
   * load goes through a window, which follows the changes from before the load begins.
   */
  public final class Window implements AutoCloseable {
    private final Thread thread = Thread.currentThread();

    // Guarded by the map.
    private final List<UnaryOperator<UnitPage>> missed = new ArrayList<>();
    private long number = NONE;
    private @Nullable UnitPage page;

    private Window() {}

    private UnitPage moveTo(long wanted) {
      synchronized (UnitMap.this) {
        if (number == wanted && page != null) {
          return page;
        }
        number = wanted;
        page = null;
        missed.clear();
      }
      UnitPage loaded = read(wanted);
      synchronized (UnitMap.this) {
        for (UnaryOperator<UnitPage> change : missed) {
          loaded = change.apply(loaded);
        }
        page = loaded;
        return loaded;
      }
    }

    private void follow(UnaryOperator<UnitPage> change) {
      if (page == null) {
        missed.add(change);
      } else {
        page = change.apply(page);
      }
    }

    @Override
    public void close() {
      synchronized (UnitMap.this) {
        windows.remove(this);
      }
    }
  }

  private final LongPredicate mayHave;
  private final Source source;

  /** Written under this. */
  private final StoreCache.Section<UnitPage> pages;

  /** Guarded by this. */
  private final List<Window> windows = new ArrayList<>();

  /**
   * @param mayHave tells without I/O whether a unit may have an entry
   */
  public UnitMap(StoreCache cache, LongPredicate mayHave, Source source) {
    this.pages = cache.section();
    this.mayHave = mayHave;
    this.source = source;
  }

  /** As {@link #get}, but takes no lock and does no I/O, and so may give {@link #UNKNOWN}. */
  public long peek(long unit) {
    UnitPage page = pages.get(UnitPage.numberOf(unit));
    if (page != null) {
      return page.get(unit);
    }
    return mayHave.test(unit) ? UNKNOWN : NONE;
  }

  /**
   * The unit's value, or {@link #NONE}.
   *
   * @throws UncheckedIOException if the index can't be read
   */
  public long get(long unit) {
    long value = peek(unit);
    return value != UNKNOWN ? value : load(UnitPage.numberOf(unit)).get(unit);
  }

  /** Until it is closed, the pages that this thread loads pass through it, and aren't kept. */
  public synchronized Window openWindow() {
    Window window = new Window();
    windows.add(window);
    return window;
  }

  public void put(long unit, long value) {
    update(unit, old -> value);
  }

  /**
   * Follows a change of the index. Loads nothing, and so can't fail.
   *
   * @param change may get a value that has the change already
   */
  synchronized void update(long unit, LongUnaryOperator change) {
    long number = UnitPage.numberOf(unit);
    UnaryOperator<UnitPage> changed = page -> page.with(unit, change.applyAsLong(page.get(unit)));
    for (Window window : windows) {
      if (window.number == number) {
        window.follow(changed);
      }
    }
    UnitPage before = pages.get(number);
    UnitPage after = before == null ? null : changed.apply(before);
    if (after != null && !after.equals(before)) {
      pages.put(number, after, after.heapBytes());
    }
  }

  private UnitPage load(long number) {
    Window scanning = windowOfThisThread();
    if (scanning != null) {
      return scanning.moveTo(number);
    }
    try (Window window = openWindow()) {
      window.moveTo(number);
      synchronized (this) {
        UnitPage page = Objects.requireNonNull(window.page);
        pages.put(number, page, page.heapBytes());
        return page;
      }
    }
  }

  private synchronized @Nullable Window windowOfThisThread() {
    for (Window window : windows) {
      if (window.thread.equals(Thread.currentThread())) {
        return window;
      }
    }
    return null;
  }

  private UnitPage read(long number) {
    long[] values = new long[UnitPage.UNITS];
    Arrays.fill(values, NONE);
    try {
      source.read(
          number * UnitPage.UNITS,
          (number + 1) * UnitPage.UNITS,
          (unit, value) -> values[UnitPage.placeOf(unit)] = value);
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
    return UnitPage.of(values);
  }

  static UncheckedIOException unreadable(RocksDBException cause) {
    return new UncheckedIOException(
        new IOException("the extent index can't be read: " + cause.getMessage(), cause));
  }
}
