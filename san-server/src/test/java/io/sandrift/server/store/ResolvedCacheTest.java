package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.volume.lineage.View;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class ResolvedCacheTest {

  @Test
  void cacheStaysWithinItsSizeAndKeepsUsedEntries() {
    ResolvedUnit map = ResolvedUnit.of(UnitLayers.of(16, true, List.of()), View.PLAIN);
    ResolvedCache cache = new ResolvedCache(50L * map.heapBytes());
    int loads = 0;

    for (long unit = 1; unit < 2000; unit++) {
      cache.put("volume", unit, map, List.of());
      if (cache.get("volume", 0, View.PLAIN) == null) {
        cache.put("volume", 0, map, List.of());
        loads++;
      }
    }

    assertThat(
            LongStream.range(0, 2000).filter(unit -> cache.get("volume", unit, View.PLAIN) != null))
        .hasSizeBetween(25, 50);
    assertThat(loads).isLessThan(10);
  }
}
