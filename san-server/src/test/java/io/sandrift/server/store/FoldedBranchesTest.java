package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.history.GrainHistory;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.volume.lineage.FoldRules;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A volume that was rolled back twice, with data in the branch between. */
@Tag("S11")
class FoldedBranchesTest {

  private static final int UNIT = BlockMasks.GRAIN_BYTES;

  private final TestLineage lineage = new TestLineage();
  private final byte[] data = new byte[UNIT];

  @TempDir Path directory;
  private CrashingStore store;
  private Set<Long> foldable;
  private long volume;

  @BeforeEach
  void open() throws Exception {
    store = new CrashingStore(directory.resolve("one"), UNIT);
    Arrays.fill(data, (byte) 7);
    rollBack();
    store.write(lineage.view(volume), 0, data);
    store.flush();
    rollBack();
    foldable = FoldRules.foldable(lineage.catalog());
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aStoreSaysThatItHasLayersOfTheBranchUntilItHasMovedThem() {
    assertThat(store.volume.isFreeOf(foldable, false)).isFalse();
    collect();
    assertThat(store.volume.isFreeOf(foldable, false)).isTrue();
  }

  @Test
  void aUnitOfTheOnlyVolumeNeedsNoLayerRecordsAfterwards() {
    collect();
    assertThat(store.volume.records().isLayered(0)).isFalse();
  }

  @Test
  void theFinalAnswerOutlastsAPowerCut() throws Exception {
    collect();
    assertThat(store.volume.isFreeOf(foldable, true)).isTrue();
    lineage.fold(foldable);
    store.restart(CrashingStore.End.POWER_CUT, new Random(1));
    assertThat(store.read(lineage.view(volume), UNIT)).isEqualTo(data);
  }

  @Test
  void aCopyThatWasReadBeforeTheLayersMovedIsRefusedAfterTheFinalAnswer() {
    GrainHistory late = store.history(0, 0, GrainHistory.Cursor.FIRST);
    collect();
    assertThat(store.volume.isFreeOf(foldable, true)).isTrue();
    lineage.fold(foldable);
    assertThat(store.restore(0, 0, late)).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(store.read(lineage.view(volume), UNIT)).isEqualTo(data);
  }

  private void rollBack() {
    long origin = lineage.snapshot(volume);
    lineage.delete(volume);
    volume = lineage.cloneOf(origin);
    lineage.delete(origin);
  }

  private void collect() {
    assertThat(store.volume.collect(lineage.views().values(), lineage.number(), () -> true))
        .isTrue();
  }
}
