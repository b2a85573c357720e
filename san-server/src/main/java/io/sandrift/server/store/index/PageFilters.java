package io.sandrift.server.store.index;

import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.layer.LayerNumberFilter;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RocksDBException;

/**
 * Caches one {@link LayerNumberFilter} for each page of a volume's stripe units. It is small enough
 * to keep for all pages, also for those that no host uses, so that a search for recent layers reads
 * old records once, and not each time. A filter only widens. Safe for all threads.
 */
final class PageFilters {

  private static final int FILTER_BYTES = 48;

  private static final class Filter {
    final AtomicLong numbers = new AtomicLong(LayerNumberFilter.EMPTY);
    volatile boolean isComplete;

    void add(long more) {
      numbers.accumulateAndGet(more, LayerNumberFilter::union);
    }
  }

  private final StoreCache.Section<Filter> filters;
  private final UnitMap.Source source;

  /**
   * @param source gives the filter of each stripe unit that has layers
   */
  PageFilters(StoreCache cache, UnitMap.Source source) {
    this.filters = cache.section();
    this.source = source;
  }

  /** The filter of a page, which reads the index unless it is cached. */
  long of(long page) throws RocksDBException {
    Filter cached = filters.get(page);
    if (cached != null && cached.isComplete) {
      return cached.numbers.get();
    }
    // It is cached before the index is read, so it gets each change by one path or the other.
    Filter filter = new Filter();
    filters.put(page, filter, FILTER_BYTES);
    source.read(
        page * UnitPage.UNITS, (page + 1) * UnitPage.UNITS, (unit, numbers) -> filter.add(numbers));
    filter.isComplete = true;
    return filter.numbers.get();
  }

  /** To be called after the index has changed. */
  void add(long unit, long numbers) {
    Filter filter = filters.get(UnitPage.numberOf(unit));
    if (filter != null) {
      filter.add(numbers);
    }
  }
}
