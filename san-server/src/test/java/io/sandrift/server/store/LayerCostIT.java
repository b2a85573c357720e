package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.index.LayerIndex;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.snapshot.ChangeSink;
import io.sandrift.volume.lineage.View;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints what layers cost in the store alone. Runs with {@code -Dsandrift.layers.measure=true}; the
 * terabyte has {@code -Dsandrift.layers.snapshots=100}.
 */
@Tag("S11")
@EnabledIfSystemProperty(named = "sandrift.layers.measure", matches = "true")
@Tag("long")
class LayerCostIT {

  private static final int UNIT = 1 << 20;
  private static final int GRAINS = UNIT / BlockMasks.GRAIN_BYTES;
  private static final int TERABYTE_UNITS = 1 << 20;
  private static final int SNAPSHOTS = Integer.getInteger("sandrift.layers.snapshots", 100);

  @TempDir Path directory;

  /** Records only: after each snapshot, every twentieth unit is written all over. */
  @Test
  void theChangesOfATerabyteAreFound() throws Exception {
    TestLineage lineage = new TestLineage();
    IntStream.rangeClosed(0, SNAPSHOTS).forEach(i -> lineage.snapshot(0));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT)) {
      fill(store);
    }
    long began = System.nanoTime();
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT)) {
      System.out.println("start: " + Duration.ofNanos(System.nanoTime() - began));
      LineageStore volume = store.replica(CrashingStore.ID, UNIT);
      AtomicLong bytes = new AtomicLong();

      Duration changes =
          time(
              () ->
                  volume.changes(
                      lineage.view(1),
                      lineage.view(2),
                      0,
                      TERABYTE_UNITS,
                      unit -> true,
                      (offset, length, isZero) -> bytes.addAndGet(length)));

      System.out.println("changes: " + changes);
      System.out.println("usage: " + time(() -> volume.usage(lineage.views(), unit -> true)));
      assertThat(bytes.get() / UNIT).isEqualTo(TERABYTE_UNITS / 20 + 1);
    }
  }

  /** Records only. It scans in steps of 256 MiB, as a server does. */
  @Test
  void twentyChangesInAFullTerabyteAreFound() throws Exception {
    TestLineage lineage = new TestLineage();
    View since = lineage.view(lineage.snapshot(0));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT)) {
      LineageStore volume = store.replica(CrashingStore.ID, UNIT);
      for (int unit = 0; unit < TERABYTE_UNITS; unit++) {
        Layer.Draft draft = Layer.empty(new LayerKey(0, 1), GRAINS).draft();
        draft.set(0, new Patch(unit, 1, 0));
        List<Layer> layers = unit % 50_000 == 49_999 ? List.of(draft.finish(0, 0)) : List.of();
        volume.records().index().write(unit, layers, unit, List.of(), 0);
      }
      List<Long> offsets = new ArrayList<>();
      ChangeSink sink = (offset, length, isZero) -> offsets.add(offset);

      Duration took =
          time(
              () -> {
                for (long at = volume.nextLayered(0, TERABYTE_UNITS);
                    at >= 0;
                    at = volume.nextLayered(at + 256, TERABYTE_UNITS)) {
                  volume.changes(since, lineage.view(0), at, at + 256, unit -> true, sink);
                }
              });

      System.out.println("twenty changes: " + took);
      assertThat(offsets).hasSize(20);
    }
  }

  private static void fill(ExtentStore store) throws Exception {
    LayerIndex index = store.replica(CrashingStore.ID, UNIT).records().index();
    int slot = 0;
    for (int unit = 0; unit < TERABYTE_UNITS; unit++) {
      List<Layer> layers = new ArrayList<>();
      for (int number = 1 + unit % 20; number <= SNAPSHOTS; number += 20) {
        Layer.Draft draft = Layer.empty(new LayerKey(0, number), GRAINS).draft();
        for (int grain = 0; grain < GRAINS; grain++) {
          draft.set(grain, new Patch(slot++, BlockMasks.ALL, 0));
        }
        layers.add(draft.finish(0, 0));
      }
      index.write(unit, layers, unit, List.of(), 0);
    }
  }

  /** Processor time, which other work on the machine changes least. */
  private static Duration time(Runnable work) {
    long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    work.run();
    return Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began);
  }
}
