package io.sandrift.server.store.unit;

import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.volume.lineage.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link ResolvedUnit} block maps of one volume's stripe units that have snapshot
 * layers. Safe for all threads; the user of an entry holds its stripe unit's lock. If two readers
 * add a map at the same time, one of the maps may be dropped.
 */
final class ResolvedCache {

  private static final int MAX_VIEWS_OF_UNIT = 256;
  private static final ResolvedUnit[] NO_VIEWS = {};

  private final StoreCache.Section<ResolvedUnit[]> units;

  ResolvedCache(StoreCache cache) {
    this.units = cache.section();
  }

  @Nullable ResolvedUnit get(long unit, View view) {
    for (ResolvedUnit map : viewsOf(unit)) {
      if (map.isOf(view)) {
        return map;
      }
    }
    return null;
  }

  /**
   * @param written the layers that have just changed; other views of them are forgotten
   */
  void put(long unit, ResolvedUnit resolved, List<Layer> written) {
    List<ResolvedUnit> views = new ArrayList<>(2);
    views.add(resolved);
    int bytes = 24 + resolved.heapBytes();
    for (ResolvedUnit other : viewsOf(unit)) {
      if (!other.isOf(resolved.view())
          && views.size() < MAX_VIEWS_OF_UNIT
          && written.stream().noneMatch(layer -> layer.key().isIn(other.view()))) {
        views.add(other);
        bytes += other.heapBytes();
      }
    }
    units.put(unit, views.toArray(NO_VIEWS), bytes);
  }

  void forget(long unit) {
    units.remove(unit);
  }

  private ResolvedUnit[] viewsOf(long unit) {
    ResolvedUnit[] views = units.get(unit);
    return views == null ? NO_VIEWS : views;
  }
}
