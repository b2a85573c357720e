package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBufUtil;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.CrashingStore.End;
import io.sandrift.server.store.index.LayerIndex;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.LiveViews;
import io.sandrift.server.store.snapshot.LayerGarbageCollector;
import io.sandrift.volume.lineage.View;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume with one unit of ones, and a snapshot of that. */
@Tag("S11")
class LayersTest {

  private static final int BLOCK = BlockMasks.BYTES;
  private static final int GRAIN = BlockMasks.GRAIN_BYTES;
  private static final int UNIT = 4 * GRAIN;

  private final TestLineage lineage = new TestLineage();
  private final long snapshot = lineage.snapshot(0);
  private final Random random = new Random(1);

  @TempDir Path directory;
  private CrashingStore store;

  @BeforeEach
  void open() throws Exception {
    store = new CrashingStore(directory, UNIT);
    store.write(View.PLAIN, 0, filled(UNIT, 1));
    store.flush();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private View now() {
    return lineage.view(0);
  }

  @Test
  void theFirstWriteToABlockWritesNothingElse() {
    long before = store.files.writtenBytes();

    store.write(now(), BLOCK, filled(BLOCK, 2));

    assertThat(store.files.writtenBytes() - before).isEqualTo(BLOCK);
    assertThat(store.volume.allocatedBytes()).isEqualTo(UNIT + GRAIN);
  }

  @Test
  void aUnitThatHadNothingTakesOneWholeSlot() {
    store.write(now(), UNIT, filled(BLOCK, 2));
    store.write(now(), UNIT + GRAIN, filled(BLOCK, 2));

    assertThat(store.volume.allocatedBytes()).isEqualTo(2 * UNIT);
  }

  @Test
  void unmappingTakesNoSlotAndShowsInTheVolumeAlone() throws Exception {
    store.disk(now()).zero(0, 0, UNIT);

    assertThat(store.volume.allocatedBytes()).isEqualTo(UNIT);
    assertThat(isAllocated(now())).isFalse();
    assertThat(isAllocated(lineage.view(snapshot))).isTrue();
  }

  private boolean isAllocated(View view) {
    return store.run(Operation.ALLOCATION, view, 0, 1, new byte[0]).allocated().get(0);
  }

  @Test
  void aSnapshotCannotBeWritten() throws Exception {
    assertThat(store.disk(lineage.view(snapshot)).write(0, 0, filled(BLOCK, 2)))
        .isEqualTo(IoStatus.FENCED);
  }

  @Test
  void aWriteThatFindsNoSpaceLeavesNothingBehind() throws Exception {
    store.files.setFull(true);

    assertThat(store.disk(now()).write(0, 0, filled(BLOCK, 2))).isEqualTo(IoStatus.NO_SPACE);

    assertThat(store.read(now(), BLOCK)).isEqualTo(filled(BLOCK, 1));
    assertThat(store.volume.allocatedBytes()).isEqualTo(UNIT);
  }

  @Test
  void theFormatIsRaisedWithTheFirstLayer() {
    assertThat(store.directory.resolve("store.json")).content().contains("\"format\":1");

    store.write(now(), 0, filled(BLOCK, 2));

    assertThat(store.directory.resolve("store.json")).content().contains("\"format\":3");
    store.close();
    assertThat(store.directory.resolve("store.json")).content().contains("\"format\":2");
  }

  @Test
  void pendingBlocksOutliveAKillButNotAPowerCut() throws Exception {
    store.write(now(), 0, filled(GRAIN, 2));

    store.restart(End.KILL, random);
    assertThat(store.read(now(), GRAIN)).isEqualTo(filled(GRAIN, 2));

    store.restart(End.POWER_CUT, random);
    assertThat(store.read(now(), GRAIN)).isEqualTo(filled(GRAIN, 1));
  }

  @Test
  void aFlushCoversPendingBlocksWhoseMarksAnotherFlushHasTaken() throws Exception {
    store.write(now(), 0, filled(GRAIN, 2));
    store.volume.dirty().takeFiles();
    store.volume.dirty().takeGrainFiles();
    store.volume.dirty().takeMap();
    store.volume.records().slots().grains().syncAll();
    store.flush();
    store.restart(End.POWER_CUT, random);
    assertThat(store.read(now(), GRAIN)).isEqualTo(filled(GRAIN, 2));
  }

  @Test
  void pendingBlocksBecomeDurableThoughNoHostFlushes() throws Exception {
    store.write(now(), 0, filled(GRAIN, 2));
    store.store.clearer().runOnce(true);
    await().atMost(Duration.ofSeconds(20)).until(store.volume.dirty()::isDurable);
    store.restart(End.POWER_CUT, random);
    assertThat(store.read(now(), GRAIN)).isEqualTo(filled(GRAIN, 2));
  }

  @Test
  void aStoreThatWasClosedHasNothingPending() throws Exception {
    store.write(now(), 0, filled(GRAIN, 2));
    store.close();
    store.open();

    store.restart(End.POWER_CUT, random);

    assertThat(store.read(now(), GRAIN)).isEqualTo(filled(GRAIN, 2));
  }

  @Test
  void theLastGrainOfTheLargestUnitHasLayersToo() throws Exception {
    int last = (16 << 20) - BLOCK;
    try (CrashingStore large = new CrashingStore(directory.resolve("large"), 16 << 20)) {
      large.write(View.PLAIN, last, filled(BLOCK, 1));
      large.write(now(), last, filled(BLOCK, 2));
      View later = lineage.view(lineage.snapshot(0));

      assertThat(large.disk(later).read(0, last, BLOCK)).isEqualTo(filled(BLOCK, 2));
      assertThat(large.disk(lineage.view(snapshot)).read(0, last, BLOCK))
          .isEqualTo(filled(BLOCK, 1));
    }
  }

  @Test
  void theSearchForLayersSkipsPlainUnitsAndFindsUnflushedRecords() {
    for (int unit = 1; unit < 8; unit++) {
      store.write(View.PLAIN, unit * UNIT, filled(BLOCK, 1));
    }
    store.write(now(), 4 * UNIT, filled(BLOCK, 2));
    store.flush();
    store.write(now(), 2 * UNIT, filled(BLOCK, 2));
    store.write(now(), 6 * UNIT, filled(BLOCK, 2));

    assertThat(LongStream.range(0, 8).map(unit -> store.volume.nextLayered(unit, 8)))
        .containsExactly(2L, 2L, 2L, 4L, 4L, 6L, 6L, -1L);
  }

  @Test
  void changesAreExactToTheBlock() throws Exception {
    store.write(now(), UNIT - 512, filled(512, 2));
    store.write(now(), UNIT, filled(BLOCK, 2));
    store.write(now(), 2 * UNIT, filled(BLOCK, 2));
    store.disk(now()).zero(0, BLOCK, GRAIN);
    List<String> found = new ArrayList<>();

    store.volume.changes(
        lineage.view(snapshot),
        now(),
        0,
        9,
        unit -> unit != 2,
        (offset, length, isZero) ->
            found.add(offset / BLOCK + "+" + length / BLOCK + " " + isZero));

    assertThat(found).containsExactly("1+16 true", "63+2 false");
  }

  @Test
  @Tag("gate")
  void aHundredSnapshotsAndTenClonesLeaveAPlainVolumeInTheSpaceThatItHad() {
    List<Long> views = new ArrayList<>(List.of(snapshot));
    for (int i = 1; i <= 100; i++) {
      for (long volume : lineage.volumes()) {
        store.write(lineage.view(volume), random.nextInt(UNIT / BLOCK) * BLOCK, filled(BLOCK, i));
      }
      views.add(lineage.snapshot(0));
      if (i % 10 == 5) {
        views.add(lineage.cloneOf(lineage.number()));
      }
    }
    byte[] content = store.read(now(), UNIT);
    Collections.shuffle(views, random);

    for (long view : views) {
      lineage.delete(view);
      assertThat(store.collect(lineage)).isTrue();
    }

    assertThat(store.read(now(), UNIT)).isEqualTo(content);
    assertThat(store.volume.records().isLayered(0)).isFalse();
    assertThat(store.volume.allocatedBytes()).isEqualTo(UNIT);
    await().atMost(Duration.ofMinutes(1)).until(() -> store.files.usedBytes() == UNIT);
  }

  @Test
  void aBlockThatIsWrittenAllTheTimeIsMergedAllTheSame() {
    store.write(now(), 0, filled(BLOCK, 2));
    lineage.delete(snapshot);
    AtomicInteger value = new AtomicInteger(2);
    LayerGarbageCollector collector =
        store.collector(
            () -> {
              store.flush();
              store.write(now(), 0, filled(BLOCK, value.incrementAndGet()));
            });

    assertThat(collector.collect(new LiveViews(List.of(now())), snapshot, () -> true)).isTrue();

    assertThat(store.volume.allocatedBytes()).isEqualTo(UNIT);
    assertThat(store.read(now(), BLOCK)).isEqualTo(filled(BLOCK, value.get()));
  }

  @Test
  void zerosContinueHidingOldDataWhenTheLayerBetweenIsDropped() throws Exception {
    store.write(now(), 0, filled(BLOCK, 2));
    long origin = lineage.snapshot(0);
    View clone = lineage.view(lineage.cloneOf(origin));
    store.disk(clone).zero(0, 0, BLOCK);
    store.write(now(), 0, filled(BLOCK, 3));
    lineage.delete(origin);

    store.collect(lineage);

    assertThat(store.read(clone, BLOCK)).isEqualTo(new byte[BLOCK]);
  }

  @ParameterizedTest(name = "after {0} changes of files")
  @ValueSource(ints = {0, 1, 2, 3})
  void aPowerCutInAMergeOfPendingBlocksLeavesTheOldDataOrTheNew(int changes) throws Exception {
    store.write(now(), 0, filled(GRAIN, 2));
    lineage.delete(snapshot);
    store.crashAfter(changes);
    store.collect(lineage);

    store.restart(End.POWER_CUT_THAT_SPARES_THE_INDEX, random);

    assertThat(store.read(now(), GRAIN)).isIn(filled(GRAIN, 1), filled(GRAIN, 2));
  }

  @Test
  void aFullDiskGetsItsSpaceBack() throws Exception {
    store.write(now(), 0, filled(UNIT, 2));
    store.files.setUsableBytes(0);
    store.restart(End.KILL, random);
    lineage.delete(snapshot);

    assertThat(store.collect(lineage)).isTrue();

    assertThat(store.volume.allocatedBytes()).isEqualTo(UNIT);
  }

  @Test
  void aBusyDiskKeepsFreedSlotsUntilThePassEnds() {
    store.write(View.PLAIN, UNIT, filled(BLOCK, 1));
    store.write(now(), 0, filled(BLOCK, 2));
    lineage.delete(snapshot);
    AtomicInteger steps = new AtomicInteger();

    store.volume.collect(
        lineage.views().values(),
        lineage.number(),
        () -> {
          steps.incrementAndGet();
          assertThat(store.volume.erase(1)).isEqualTo(IoStatus.OK);
          await()
              .pollInterval(Duration.ofMillis(10))
              .during(Duration.ofMillis(300))
              .until(
                  () -> {
                    store.read(now(), BLOCK); // keeps the disk busy
                    return store.store.usage().reclaiming() > 0;
                  });
          return false;
        });

    assertThat(steps).hasValue(1);
    await().atMost(Duration.ofSeconds(10)).until(() -> store.store.usage().reclaiming() == 0);
  }

  @Test
  void layersThatAreNewerThanTheViewsAreLeftAlone() {
    store.write(now(), 0, filled(BLOCK, 2));

    assertThat(store.volume.collect(List.of(View.PLAIN), 0, () -> true)).isFalse();

    assertThat(store.read(lineage.view(snapshot), BLOCK)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void aPassWithNothingNewLooksAtNoUnit() {
    store.write(now(), 0, filled(BLOCK, 2));
    store.collect(lineage);
    lineage.snapshot(0);

    assertThat(store.volume.collect(lineage.views().values(), lineage.number(), () -> false))
        .isTrue();
  }

  @Test
  void aDeletionLeadsOnlyToTheUnitsThatChangedRightAfterTheSnapshot() {
    lineage.snapshot(0);
    store.write(now(), 0, filled(BLOCK, 2));
    store.collect(lineage);
    lineage.delete(snapshot);

    assertThat(store.volume.collect(lineage.views().values(), lineage.number(), () -> false))
        .isTrue();
  }

  @Test
  void erasingAUnitAndDeletingTheVolumeFreeAllLayers() throws Exception {
    store.write(View.PLAIN, UNIT, filled(BLOCK, 1));
    store.write(now(), 0, filled(BLOCK, 2));
    store.write(now(), UNIT, filled(BLOCK, 2));

    store.volume.erase(0);
    assertThat(store.volume.allocatedBytes()).isEqualTo(UNIT + GRAIN);
    store.store.delete(CrashingStore.ID);

    await().atMost(Duration.ofMinutes(1)).until(() -> store.files.usedBytes() == 0);
    assertThat(store.volume.records().index().read(1, 4)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0001 00 0000:too short",
        "0001 04 00000002 0000 0001:grain 4 of 4",
        "0001 00 00000000 0000 0001:can't hold",
        "0001 00 00000001 0000 0001:another owner",
        "0001 00 ffffffff 0000 0001:belongs to 0 layers"
      })
  void aDamagedRecordRefusesTheStart(String recordAndReason) throws Exception {
    String[] parts = recordAndReason.split(":", 2);
    store.write(now(), 0, filled(BLOCK, 2));
    LayerIndex index = store.volume.records().index();
    index.put(
        index.key(0, new LayerKey(0, 9)), ByteBufUtil.decodeHexDump(parts[0].replace(" ", "")));
    store.close();

    assertThatThrownBy(store::open).hasMessageContainingAll("is damaged", "unit 0", parts[1]);
  }
}
