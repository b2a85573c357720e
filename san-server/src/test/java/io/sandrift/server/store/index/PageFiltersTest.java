package io.sandrift.server.store.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.LayerNumberFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

@Tag("S11")
class PageFiltersTest {

  private static final long OLD = LayerNumberFilter.of(new LayerKey(0, 100));
  private static final long NEW = LayerNumberFilter.of(new LayerKey(0, 200));

  private int reads;
  private UnitMap.Source index = (first, end, sink) -> sink.put(first, OLD);
  private final PageFilters filters =
      new PageFilters(
          new StoreCache(1 << 20),
          (first, end, sink) -> {
            reads++;
            index.read(first, end, sink);
          });

  @Test
  void aPageIsReadOnceAndThenFollowsItsChanges() throws Exception {
    assertThat(filters.of(1)).isEqualTo(OLD);
    filters.add(UnitPage.UNITS, NEW);

    assertThat(filters.of(1)).isEqualTo(LayerNumberFilter.union(OLD, NEW));
    assertThat(reads).isEqualTo(1);
  }

  @Test
  void aChangeThatTheReadMissesIsKept() throws Exception {
    index = (first, end, sink) -> filters.add(first, NEW);
    filters.of(1);

    assertThat(filters.of(1)).isEqualTo(NEW);
  }

  @Test
  void aFailedReadIsRepeated() throws Exception {
    UnitMap.Source working = index;
    index =
        (first, end, sink) -> {
          throw new RocksDBException("unreadable");
        };
    assertThatThrownBy(() -> filters.of(1)).isInstanceOf(RocksDBException.class);
    index = working;

    assertThat(filters.of(1)).isEqualTo(OLD);
  }
}
