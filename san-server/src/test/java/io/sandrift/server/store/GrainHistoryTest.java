package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.CrashingStore.End;
import io.sandrift.server.store.history.GrainHistory;
import io.sandrift.server.store.history.GrainHistory.Cursor;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of a grain's layers from one store to another. */
@Tag("S11")
class GrainHistoryTest {

  private static final int BLOCK = BlockMasks.BYTES;
  private static final int GRAIN = BlockMasks.GRAIN_BYTES;

  private final TestLineage lineage = new TestLineage();

  @TempDir Path directory;
  private CrashingStore source;
  private CrashingStore target;

  @BeforeEach
  void open() throws Exception {
    source = new CrashingStore(directory.resolve("source"), 2 * GRAIN);
    target = new CrashingStore(directory.resolve("target"), 2 * GRAIN);
  }

  @AfterEach
  void close() {
    source.close();
    target.close();
  }

  @Test
  void aPlainUnitStaysPlainAndThin() {
    source.write(View.PLAIN, 0, new byte[2 * GRAIN]);
    source.write(View.PLAIN, GRAIN - BLOCK, filled(2 * BLOCK, 1));

    target.copyFrom(source, 0, 0);
    target.copyFrom(source, 0, 1);

    assertThat(target.read(View.PLAIN, 2 * GRAIN)).isEqualTo(source.read(View.PLAIN, 2 * GRAIN));
    assertThat(target.files.usedBytes()).isEqualTo(2 * BLOCK);
    assertThat(target.directory.resolve("store.json")).content().contains("\"format\":1");
  }

  @Test
  void aRunStopsAtALongHistoryAndContinuesBehindIt() {
    source.write(View.PLAIN, GRAIN, filled(GRAIN, 99));
    writeLayers(20);

    target.copyFrom(source, 0, 0, 2);

    for (View view : lineage.views().values()) {
      assertThat(target.read(view, 2 * GRAIN)).isEqualTo(source.read(view, 2 * GRAIN));
    }
    assertThat(List.of(source, target)).allMatch(store -> store.collect(lineage));
  }

  @Test
  void aRunWithAnUnfinishedGrainInsideIsRefused() {
    writeLayers(20);
    List<GrainHistory> grains =
        List.of(source.history(0, 0, Cursor.FIRST), source.history(0, 1, Cursor.FIRST));

    assertThat(target.restore(0, new HistoryPart(0, grains))).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(target.volume.isAllocated(0)).isFalse();
  }

  @Test
  void equalLayersAreWrittenOnlyIfTheyCannotBeRead() {
    writeLayers(3);
    target.copyFrom(source, 0, 0);

    target.copyFrom(source, 0, 0);
    assertThat(target.files.writtenBytes()).isEqualTo(3 * GRAIN);

    target.files.setFailures(null, "Input/output error");
    target.copyFrom(source, 0, 0);
    assertThat(target.files.writtenBytes()).isEqualTo(6 * GRAIN);
  }

  @Test
  void afterAFailedSyncEqualBlocksAreWrittenAgain() throws Exception {
    writeLayers(3);
    target.copyFrom(source, 0, 0);
    target.flush();
    target.write(View.PLAIN, GRAIN, filled(BLOCK, 1));
    target.files.setSyncFails(true);
    target.close();
    target.files.setSyncFails(false);
    target.open();
    // The store also writes to test the free slots that the failed sync may have concerned.
    await().atMost(Duration.ofSeconds(20)).until(() -> target.store.usage().reclaiming() == 0);
    long before = target.files.writtenBytes();

    target.copyFrom(source, 0, 0);

    assertThat(target.files.writtenBytes() - before).isEqualTo(3 * GRAIN);
  }

  @Test
  void theOnlyGoodBlockIsKeptIfItCannotBeWrittenAgain() throws Exception {
    source.write(View.PLAIN, 0, filled(BLOCK, 1));
    target.copyFrom(source, 0, 0);
    source.files.open(source.directory.resolve("extents-128k-0")).write(ByteBuffer.allocate(1), 7);
    target.files.setSyncFails(true);
    target.close();
    target.files.setSyncFails(false);
    target.open();
    target.failsNextWrite = true;

    assertThat(target.restore(0, 0, source.history(0, 0, Cursor.FIRST)))
        .isEqualTo(IoStatus.MEDIUM_ERROR);

    assertThat(target.read(View.PLAIN, BLOCK)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void noLayersMergeBetweenThePartsOfALongHistory() {
    writeLayers(20);
    GrainHistory first = source.history(0, 0, Cursor.FIRST);
    target.restore(0, 0, first);
    lineage.delete(15);

    assertThat(List.of(source, target)).noneMatch(store -> store.collect(lineage));
    target.restore(0, 0, source.history(0, 0, first.next()));
    assertThat(List.of(source, target)).allMatch(store -> store.collect(lineage));

    for (long snapshot : lineage.snapshots()) {
      assertThat(target.read(lineage.view(snapshot), GRAIN))
          .isEqualTo(filled(GRAIN, (int) snapshot));
    }
  }

  @ParameterizedTest(name = "the source has merged: {0}")
  @ValueSource(booleans = {true, false})
  void aPowerCutHarmsNoViewThoughOnlyOneStoreHasMerged(boolean isSource) throws Exception {
    writeLayers(2);
    target.copyFrom(source, 0, 0);
    lineage.delete(1);
    (isSource ? source : target).collect(lineage);
    target.flush();

    target.copyFrom(source, 0, 0);
    target.restart(End.POWER_CUT_THAT_SPARES_THE_INDEX, new Random(1));

    assertThat(target.read(lineage.view(2), GRAIN)).isEqualTo(filled(GRAIN, 2));
  }

  @Test
  void invalidHistoryChangesNothing() {
    writeLayers(2);
    byte[] good = source.history(0, 0, Cursor.FIRST).bytes().array();
    int second = GrainHistory.HEADER_BYTES + GrainHistory.LAYER_HEADER_BYTES + GRAIN;
    List<UnaryOperator<ByteBuf>> faults =
        List.of(
            bytes -> bytes.writerIndex(7),
            bytes -> bytes.writerIndex(second + 3),
            bytes -> bytes.writerIndex(good.length - 1),
            bytes -> bytes.setLong(0, -1),
            bytes -> bytes.setLong(24, 1),
            bytes -> bytes.setLong(second + 8, 0),
            bytes -> bytes.setShort(second + 18, 1));

    assertThat(faults)
        .map(fault -> GrainHistory.of(fault.apply(Unpooled.copiedBuffer(good))))
        .map(part -> target.restore(0, 0, part))
        .containsOnly(IoStatus.MEDIUM_ERROR);

    assertThat(target.volume.isAllocated(0)).isFalse();
  }

  /** Each snapshot is filled with its number. */
  private void writeLayers(int count) {
    for (int i = 1; i <= count; i++) {
      source.write(lineage.view(0), 0, filled(GRAIN, i));
      lineage.snapshot(0);
    }
  }
}
