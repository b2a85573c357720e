package io.sandrift.server.store;

import static io.sandrift.server.store.CompressedStore.AFTER;
import static io.sandrift.server.store.CompressedStore.BLOCK;
import static io.sandrift.server.store.CompressedStore.GRAIN;
import static io.sandrift.server.store.CompressedStore.SNAPSHOT;
import static io.sandrift.server.store.CompressedStore.UNIT;
import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.CrashingStore.End;
import io.sandrift.server.store.compression.SampleData;
import io.sandrift.server.store.file.Superblock;
import io.sandrift.server.store.index.Savings;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests, merges and copies of compressed stripe units, also on a full disk. */
@Tag("S11")
class CompressedUnitsTest {
  @TempDir Path directory;

  private CompressedStore store;

  @BeforeEach
  void compressTwoUnits() throws Exception {
    store = CompressedStore.of(directory.resolve("one"), 2);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void theyTakeLessSpaceAsCounted() {
    store.awaitReclaimed();

    assertThat(store.savings().storedBytes()).isLessThan(UNIT).isEqualTo(store.usedBytes());
    assertThat(store.disk.files.usedBytes()).isLessThan(store.usedBytes() * 11 / 10);
  }

  @Test
  void readsOfAnySectorsGiveTheOriginal() throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < 50; i++) {
      int at = random.nextInt(UNIT / 512) * 512;
      int length = Math.min(UNIT - at, (1 + random.nextInt(300)) * 512);
      assertThat(store.disk.disk(View.PLAIN).read(0, at, length))
          .isEqualTo(Arrays.copyOfRange(store.expected, at, at + length));
    }
  }

  @Test
  void aWriteDecompressesOnlyItsUnit() {
    store.write(View.PLAIN, 512, filled(512, 9));

    store.verify(View.PLAIN);
    assertThat(List.of(store.isCompressed(0), store.isCompressed(1))).containsExactly(false, true);
  }

  @Test
  void concurrentFirstWritesToOneUnitAreAllKept() {
    IntStream.range(0, 32)
        .parallel()
        .forEach(i -> store.write(View.PLAIN, i * BLOCK, filled(BLOCK, i)));

    store.verify(View.PLAIN);
  }

  @Test
  void onlyAWriteThatNeedsNoDecompressionIsLogged() {
    store.disk.openLog();

    assertThat(store.disk.writeDurably(View.PLAIN, 0, filled(BLOCK, 9))).isFalse();
    assertThat(store.disk.writeDurably(View.PLAIN, BLOCK, filled(BLOCK, 9))).isTrue();
    assertThat(store.disk.writeDurably(AFTER, UNIT, filled(BLOCK, 9))).isTrue();
  }

  @Test
  void aWriteAfterASnapshotLeavesTheUnitCompressed() {
    byte[] before = store.expected.clone();
    store.write(AFTER, 512, filled(2 * BLOCK, 9));

    store.verify(AFTER);
    assertThat(store.disk.read(SNAPSHOT, 2 * UNIT)).isEqualTo(before);
    assertThat(store.isCompressed(0)).isTrue();
  }

  @Test
  void aCompareAndWriteAcrossALayerAndTheMainExtentSucceeds() {
    store.write(AFTER, 0, filled(BLOCK, 9));
    byte[] both = ByteBuffer.allocate(4 * BLOCK).put(store.expected, 0, 2 * BLOCK).array();

    store.disk.run(Operation.COMPARE_AND_WRITE, View.PLAIN, 0, 2 * BLOCK, both);

    Arrays.fill(store.expected, 0, 2 * BLOCK, (byte) 0);
    store.verify(View.PLAIN);
  }

  @Test
  void aTrimOfZerosRewritesNothing() {
    store.zero(View.PLAIN, BLOCK, 2 * GRAIN);
    long slot = store.disk.volume.records().mainExtent(0);

    store.zero(View.PLAIN, BLOCK, 2 * GRAIN);

    assertThat(store.disk.volume.records().mainExtent(0)).isEqualTo(slot);
  }

  @Test
  void onAFullDiskAWriteIsRefusedAndChangesNothing() throws Exception {
    store.fillDisk();

    assertThat(store.disk.disk(View.PLAIN).write(0, 0, filled(BLOCK, 9)))
        .isEqualTo(IoStatus.NO_SPACE);
    store.verify(View.PLAIN);
    assertThat(store.isCompressed(0)).isTrue();
  }

  @Test
  void onAFullDiskTrimsFreeSpace() {
    long before = store.usedBytes();
    store.fillDisk();

    store.zero(View.PLAIN, 512, UNIT / 2);
    store.zero(View.PLAIN, UNIT, UNIT);

    store.verify(View.PLAIN);
    assertThat(store.usedBytes())
        .isLessThan(before * 3 / 10)
        .isEqualTo(store.savings().storedBytes());
  }

  @Test
  void onAFullDiskATrimTakesNoSpaceIfTheRestBarelyCompresses() {
    store.write(View.PLAIN, 0, SampleData.of(12 * GRAIN, 512, new Random(2)));
    store.write(View.PLAIN, 12 * GRAIN, filled(4 * GRAIN, 9));
    store.compress();
    store.fillDisk();
    long before = store.usedBytes();

    store.zero(View.PLAIN, 14 * GRAIN, 2 * GRAIN);

    store.verify(View.PLAIN);
    assertThat(store.usedBytes()).isLessThan(before);
  }

  @Test
  void onAFullDiskAResyncDeliversTrims() throws Exception {
    try (CompressedStore source = CompressedStore.of(directory.resolve("source"), 2)) {
      source.zero(View.PLAIN, 0, UNIT / 2);
      store.fillDisk();

      store.disk.copyFrom(source.disk, 0, 0, 8);

      assertThat(store.disk.read(View.PLAIN, 2 * UNIT)).isEqualTo(source.expected);
      assertThat(store.usedBytes()).isEqualTo(source.usedBytes());
    }
  }

  @Test
  void aTrimOfAUnitWithLayersFreesSpace() {
    store.write(AFTER, 0, filled(BLOCK, 9));
    long before = store.usedBytes();

    store.zero(View.PLAIN, UNIT / 2, UNIT / 2);

    store.verify(View.PLAIN);
    assertThat(store.usedBytes()).isLessThan(before * 8 / 10);
  }

  @Test
  void onAFullDiskDeletingASnapshotFreesSpace() {
    store.write(AFTER, 0, SampleData.of(GRAIN, 200, new Random(2)));
    store.write(AFTER, UNIT, SampleData.of(GRAIN, 200, new Random(3)));
    store.disk.flush();
    long before = store.usedBytes();
    store.fillDisk();

    assertThat(store.disk.volume.collect(List.of(View.PLAIN), 1, () -> true)).isTrue();

    store.verify(View.PLAIN);
    assertThat(store.usedBytes()).isLessThan(before - GRAIN);
  }

  @Test
  void aCopyIsCompressedWhereItsSourceIs() throws Exception {
    store.write(View.PLAIN, 0, filled(BLOCK, 9));
    try (CrashingStore copy = new CrashingStore(directory.resolve("copy"), UNIT)) {
      copy.copyFrom(store.disk, 0, 0, 16);
      for (int grain = 15; grain >= 0; grain--) {
        copy.copyFrom(store.disk, 1, grain);
      }
      copy.store.compression().compressArrivals();

      assertThat(copy.store.compression().savings()).isEqualTo(store.savings());
      assertThat(copy.read(View.PLAIN, 2 * UNIT)).isEqualTo(store.expected);
    }
  }

  @Test
  void aResyncOfEqualDataRewritesNothing() throws Exception {
    try (CompressedStore source = CompressedStore.plain(directory.resolve("source"), 2)) {
      store.disk.copyFrom(source.disk, 0, 0, 16);

      assertThat(store.isCompressed(0)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void digestsEqualThoseOfAPlainCopy(boolean readsData) throws Exception {
    try (CompressedStore plain = CompressedStore.plain(directory.resolve("plain"), 2)) {
      assertThat(digest(store, readsData)).doesNotContain(0L).isEqualTo(digest(plain, readsData));
    }
  }

  private static List<Long> digest(CompressedStore of, boolean readsData) {
    CompletableFuture<List<Long>> words = new CompletableFuture<>();
    of.disk.volume.digestViews(0, List.of(0L), any -> View.PLAIN, readsData, words::complete);
    return words.join();
  }

  @Test
  void theSlotsOfADeletedVolumeServeAnotherAsPlainOnes() throws Exception {
    store.disk.store.delete(CrashingStore.ID);
    store.disk.restart(End.KILL, new Random(1));
    store.awaitReclaimed();
    store.disk.write(View.PLAIN, 0, Arrays.copyOf(store.expected, UNIT));
    store.disk.write(View.PLAIN, UNIT, Arrays.copyOfRange(store.expected, UNIT, 2 * UNIT));

    store.verify(View.PLAIN);
    assertThat(store.savings()).isEqualTo(Savings.NONE);
  }

  @Test
  void olderReleasesAreShutOutUntilAnOrderlyStopWithoutCompressedUnits() throws Exception {
    store.disk.store.close();
    assertThat(format()).isEqualTo(19);

    store.disk.open();
    store.disk.volume.rewriter().decompress(0);
    store.disk.volume.rewriter().decompress(1);
    assertThat(format()).isEqualTo(19);
    store.disk.store.close();

    assertThat(format()).isEqualTo(1);
  }

  private int format() throws Exception {
    return Superblock.read(store.disk.directory.resolve("store.json")).format();
  }
}
