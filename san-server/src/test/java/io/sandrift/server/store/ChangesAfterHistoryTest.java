package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Draws;
import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.layer.BlockMasks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The search for changes in a volume of several pages, whose snapshots are hours apart. */
@Tag("S11")
class ChangesAfterHistoryTest {

  private static final int UNIT = BlockMasks.GRAIN_BYTES;
  private static final int PAGE = 512;
  private static final int UNITS = 4 * PAGE;

  private final TestLineage lineage = new TestLineage();

  @TempDir Path directory;

  private long snapshot() {
    lineage.skip(3600);
    return lineage.snapshot(0);
  }

  private void write(CrashingStore store, int unit) {
    byte[] block = new byte[BlockMasks.BYTES];
    Arrays.fill(block, (byte) 1);
    store.write(lineage.view(0), unit * UNIT, block);
  }

  private Set<Integer> changed(CrashingStore store, long since, long to, LongPredicate units) {
    Set<Integer> found = new TreeSet<>();
    store.volume.changes(
        lineage.view(since),
        lineage.view(to),
        0,
        UNITS,
        units,
        (offset, length, isZero) -> found.add((int) (offset / UNIT)));
    return found;
  }

  @Test
  void afterARestartOnlyThePageWithChangesIsSearched() throws Exception {
    try (CrashingStore store = new CrashingStore(directory, UNIT)) {
      for (int unit = 0; unit < UNITS; unit += PAGE / 4) {
        snapshot();
        write(store, unit);
      }
      store.flush();
      store.restart(CrashingStore.End.KILL, new Random(0));
      long since = snapshot();
      write(store, PAGE);
      Set<Long> searched = new HashSet<>();

      assertThat(changed(store, since, snapshot(), unit -> searched.add(unit) || true))
          .containsExactly(PAGE);
      assertThat(searched).containsExactly((long) PAGE);
    }
  }

  @Test
  @Tag("long")
  void everyWriteBetweenTwoSnapshotsIsFoundWhateverIsCachedOrMerged() {
    Draws.each(
        10,
        draw -> {
          StoreCache cache = new StoreCache(draw.oneOf(8 << 10, 1 << 20));
          try (CrashingStore store =
              new CrashingStore(Files.createTempDirectory(directory, ""), UNIT, cache)) {
            List<Integer> units = draw.list(1, 12, () -> draw.anInt(0, UNITS - 1));
            // The units that were written after each snapshot, also after a deleted one.
            TreeMap<Long, Set<Integer>> written =
                new TreeMap<>(Map.of(snapshot(), new HashSet<>()));
            for (int round = 0; round < 30; round++) {
              for (int unit : draw.list(0, 3, () -> draw.oneOf(units))) {
                write(store, unit);
                written.lastEntry().getValue().add(unit);
              }
              written.put(snapshot(), new HashSet<>());
              store.flush();
              if (draw.oneIn(3) && lineage.snapshots().size() > 2) {
                List<Long> all = lineage.snapshots();
                lineage.delete(draw.oneOf(all.subList(0, all.size() - 1)));
                store.volume.collect(lineage.views().values(), lineage.number(), () -> true);
              }
              if (draw.oneIn(15)) {
                store.restart(CrashingStore.End.KILL, new Random(0));
              }
              long one = draw.oneOf(lineage.snapshots());
              long other = draw.oneOf(lineage.snapshots());
              Set<Integer> expected = new TreeSet<>();
              written
                  .subMap(Math.min(one, other), Math.max(one, other))
                  .values()
                  .forEach(expected::addAll);

              assertThat(changed(store, one, other, any -> true)).isEqualTo(expected);
            }
          }
        });
  }
}
