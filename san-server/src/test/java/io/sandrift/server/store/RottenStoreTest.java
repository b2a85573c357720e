package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.checksum.Recency;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.unit.DamagedRange;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** Flipped bits in a store's real files: layers, copies, scrubs and restarts. */
@Tag("S11")
class RottenStoreTest {
  private static final int UNIT = 1 << 20;
  private static final int BLOCK = 4096;
  private static final long FAST = 1L << 40;
  private static final VolumeId ID = new VolumeId(new UUID(1, 1));
  private static final VolumeId COPY = new VolumeId(new UUID(1, 2));
  private static final View SNAPSHOT = new View(0, 1, 1, null);
  private static final View AFTER = new View(0, 1, View.NOW, null);

  @TempDir Path directory;

  private ExtentStore store;
  private LineageStore volume;

  @BeforeEach
  void writeOnes() throws Exception {
    open();
    write(volume, View.PLAIN, 0, 4 * BLOCK, 1);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aSectorWrittenAfterASnapshotTakesTheDamageOfItsBlockAlong() throws Exception {
    flipInMainExtent(7);

    write(volume, AFTER, 512, 512, 2);

    assertThat(read(volume, AFTER, 512, 512)).isEqualTo(filled(512, 2));
    assertThat(read(volume, AFTER, 0, 512)).isNull();
  }

  @Test
  void aMergeFreesItsSpaceAndKeepsTheDamage() throws Exception {
    write(volume, AFTER, 0, 2 * BLOCK, 2);
    StoppedStore.flip(directory.resolve("extents-64k-0"), 7);

    assertThat(volume.collect(List.of(View.PLAIN), 1, () -> true)).isTrue();

    assertThat(store.extentBytes(ID)).isEqualTo(UNIT);
    assertThat(read(volume, View.PLAIN, 0, BLOCK)).isNull();
    assertThat(read(volume, View.PLAIN, BLOCK, BLOCK)).isEqualTo(filled(BLOCK, 2));
  }

  @Test
  void aNewCopyGetsTheDamageAndAllElse() throws Exception {
    flipInMainExtent(BLOCK);

    LineageStore copy = copy();

    assertThat(read(copy, View.PLAIN, BLOCK, BLOCK)).isNull();
    assertThat(read(copy, View.PLAIN, 2 * BLOCK, BLOCK)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void aReturningCopyKeepsWhatHasRottedAtTheSourceUnlessItIsStale() throws Exception {
    copy();
    write(volume, View.PLAIN, BLOCK, BLOCK, 2);
    flipInMainExtent(0);
    flipInMainExtent(BLOCK);

    LineageStore copy = copy();

    assertThat(read(copy, View.PLAIN, 0, BLOCK)).isEqualTo(filled(BLOCK, 1));
    assertThat(read(copy, View.PLAIN, BLOCK, BLOCK)).isNull();
  }

  @Test
  void anOutdatedCopyGivesOnlyTheLostBlocksThatHaveNotChanged() throws Exception {
    LineageStore old = copy();
    write(volume, View.PLAIN, BLOCK, BLOCK, 2);
    flipInMainExtent(0);
    flipInMainExtent(BLOCK);

    ReadableSectors both = salvage(volume).withOutdated(salvage(old), at -> Recency.SAME);

    assertThat(both.lost().stream()).containsExactly(8, 9, 10, 11, 12, 13, 14, 15);
    assertThat(both.bytes().slice(0, BLOCK)).isEqualTo(ByteBuffer.wrap(filled(BLOCK, 1)));
  }

  private static ReadableSectors salvage(LineageStore from) {
    CompletableFuture<ReadableSectors> found = new CompletableFuture<>();
    from.salvage(() -> View.PLAIN, 0, 0, 4 * BLOCK, found::complete);
    return found.join();
  }

  @Test
  void aScrubFindsRotAndTheNextStartKnowsWhoShowsIt() throws Exception {
    write(volume, AFTER, 0, BLOCK, 2);
    flipInMainExtent(0);
    flipInMainExtent(BLOCK);
    flipInMainExtent(2 * BLOCK);
    store.scrubber().start(Duration.ofMillis(1), FAST);
    awaitScrub();

    store.close();
    open();

    assertThat(store.damage().ranges(ID, 0, Map.of(0L, AFTER, 1L, SNAPSHOT)))
        .containsExactly(
            new DamagedRange(0, 0, BLOCK, List.of(1L)),
            new DamagedRange(0, BLOCK, 2 * BLOCK, List.of(0L, 1L)));
  }

  @Test
  void aScrubKeepsToItsPaceAndContinuesAfterARestart() throws Exception {
    write(volume, View.PLAIN, 0, UNIT, 1);
    store.scrubber().begin(0);
    store.scrubber().start(Duration.ZERO, 1);
    await().atMost(Duration.ofSeconds(20)).until(() -> store.scrubber().readBytes() > 0);
    store.close();
    long before = store.scrubber().readBytes();

    open();
    store.scrubber().start(Duration.ZERO, FAST);
    awaitScrub();

    assertThat(store.scrubber().readBytes()).isBetween(1L, UNIT - before);
  }

  @Test
  void dataOfAVersionWithoutChecksumsAreValidAndGetChecksums() throws Exception {
    store.close();
    try (RocksDB index = RocksDB.open(directory.resolve("index").toString())) {
      // What 0.1 does at its start.
      index.deleteRange(new byte[] {'f'}, new byte[] {'g'});
    }
    Files.write(directory.resolve("extents-1024k-0"), filled(4 * BLOCK, 2));

    open();
    store.scrubber().start(Duration.ofDays(1), FAST);
    awaitScrub();

    assertThat(read(volume, View.PLAIN, 0, BLOCK)).isEqualTo(filled(BLOCK, 2));
    flipInMainExtent(0);
    assertThat(read(volume, View.PLAIN, 0, BLOCK)).isNull();
  }

  @Test
  void onlyTheFirstWriteToARegionAtRestLeavesItsThread() {
    store.clearer().runOnce(true);
    store.clearer().runOnce(true);

    assertThat(threadThatWrites()).isNotSameAs(Thread.currentThread());
    assertThat(threadThatWrites()).isSameAs(Thread.currentThread());
  }

  private Thread threadThatWrites() {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    volume.submit(
        Requests.write(
            0,
            0,
            Unpooled.wrappedBuffer(filled(BLOCK, 3)),
            0,
            BLOCK,
            status -> thread.complete(Thread.currentThread())));
    return thread.join();
  }

  private void open() throws StoreException {
    store = ExtentStore.open(directory, StoreOptions.DEFAULT);
    volume = store.replica(ID, UNIT);
  }

  private void awaitScrub() {
    await().atMost(Duration.ofSeconds(20)).until(() -> store.scrubber().progress().ended() != null);
  }

  private void flipInMainExtent(int position) throws IOException {
    StoppedStore.flip(directory.resolve("extents-1024k-0"), position);
  }

  private LineageStore copy() throws StoreException {
    LineageStore copy = store.replica(COPY, UNIT);
    CompletableFuture<HistoryPart> history = new CompletableFuture<>();
    CompletableFuture<IoStatus> restored = new CompletableFuture<>();
    volume.readHistory(0, HistoryPart.Place.startOf(0), 1, ReadSource.DISK, history::complete);
    copy.restoreHistory(0, history.join(), false, restored::complete);
    assertThat(restored.join()).isEqualTo(IoStatus.OK);
    history.join().release();
    return copy;
  }

  private static void write(LineageStore to, View view, int offset, int length, int value) {
    assertThat(run(to, BlockRequest.Operation.WRITE, view, offset, filled(length, value)))
        .isEqualTo(IoStatus.OK);
  }

  /** Null for a medium error. */
  private static byte[] read(LineageStore from, View view, int offset, int length) {
    byte[] bytes = new byte[length];
    return run(from, BlockRequest.Operation.READ, view, offset, bytes) == IoStatus.MEDIUM_ERROR
        ? null
        : bytes;
  }

  private static IoStatus run(
      LineageStore at, BlockRequest.Operation operation, View view, int offset, byte[] bytes) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    BlockRequest request =
        new BlockRequest(
            operation,
            0,
            offset,
            Unpooled.wrappedBuffer(bytes),
            0,
            bytes.length,
            (same, status) -> ended.complete(status));
    request.setView(view);
    at.submit(request);
    return ended.join();
  }

  @Test
  void copiesWithOtherLayersHaveEqualChecksumsAsLongAsTheirViewsAreEqual() throws Exception {
    LineageStore copy = copy();
    write(volume, AFTER, 0, BLOCK, 2);
    write(copy, View.PLAIN, 0, BLOCK, 2);

    assertThat(checksums(copy, AFTER)).isEqualTo(checksums(volume, AFTER));
    assertThat(checksums(copy, SNAPSHOT).get(0)).isNotEqualTo(checksums(volume, SNAPSHOT).get(0));
  }

  @Test
  void writtenZerosHaveTheChecksumsOfAUnitThatWasNeverWritten() throws Exception {
    write(volume, View.PLAIN, 0, 4 * BLOCK, 0);

    assertThat(checksums(volume, View.PLAIN))
        .isEqualTo(checksums(store.replica(COPY, UNIT), View.PLAIN));
  }

  @Test
  void aGrainWithDamageIsLeftOutOfComparisons() throws Exception {
    flipInMainExtent(0);
    read(volume, View.PLAIN, 0, BLOCK);

    assertThat(checksums(volume, View.PLAIN)).startsWith(0L).containsOnlyOnce(0L);
  }

  @Test
  void aBlockThatMayHaveBeenWrittenBeforeAPowerCutIsBelieved() throws Exception {
    flipInMainExtent(0);
    cutPower();

    assertThat(read(volume, View.PLAIN, 0, BLOCK)).startsWith(5, 1);
    assertThat(store.damage().foundBlocks()).isZero();
  }

  @Test
  void aDoubtOutlastsARestartAndAScrub() throws Exception {
    flipInMainExtent(BLOCK);
    cutPower();
    store.close();
    open();

    store.scrubber().start(Duration.ofMillis(1), FAST);
    awaitScrub();

    assertThat(store.damage().unverifiedRanges(ID, 0, Map.of(0L, View.PLAIN)).orElseThrow())
        .containsExactly(new DamagedRange(0, BLOCK, BLOCK, List.of(0L)));
  }

  @Test
  void aMergeTakesADoubtAlong() throws Exception {
    write(volume, AFTER, 0, 2 * BLOCK, 2);
    volume.flushAndWait();
    StoppedStore.flip(directory.resolve("extents-64k-0"), 7);
    cutPower();

    assertThat(volume.collect(List.of(View.PLAIN), 1, () -> true)).isTrue();

    assertThat(salvage(volume).doubted().stream()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
  }

  @Test
  void aCopyOnAnotherDiskTakesADoubtAlong() throws Exception {
    flipInMainExtent(0);
    cutPower();

    assertThat(salvage(copy()).doubted().stream()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
  }

  @Test
  void aWrittenSectorDoesNotConfirmTheRestOfItsDoubtedBlock() throws Exception {
    flipInMainExtent(0);
    cutPower();

    write(volume, View.PLAIN, 512, 512, 2);

    assertThat(salvage(volume).doubted().cardinality()).isEqualTo(8);
    assertThat(read(volume, View.PLAIN, 512, 512)).isEqualTo(filled(512, 2));
  }

  @Test
  void aSealedSnapshotKeepsItsChecksumsThroughAPowerCut() throws Exception {
    seal();
    flipInMainExtent(0);
    cutPower();

    assertThat(read(volume, SNAPSHOT, 0, BLOCK)).isNull();
    assertThat(read(volume, AFTER, 0, BLOCK)).isNull();
  }

  @Test
  void aSectorWrittenOverASealedSnapshotTakesItsRotAlong() throws Exception {
    seal();
    flipInMainExtent(0);
    cutPower();

    write(volume, AFTER, 512, 512, 2);

    assertThat(read(volume, AFTER, 0, 512)).isNull();
  }

  @Test
  void aBlockThatHasRottedToZerosStaysDoubtedInACopy() throws Exception {
    Files.write(directory.resolve("extents-1024k-0"), new byte[BLOCK], StandardOpenOption.WRITE);
    cutPower();

    assertThat(salvage(copy()).doubted().cardinality()).isEqualTo(8);
  }

  @Test
  void aSealCoversNoBlockThatHostsMayWrite() throws Exception {
    seal();
    write(volume, AFTER, 0, BLOCK, 2);
    volume.flushAndWait();
    StoppedStore.flip(directory.resolve("extents-64k-0"), 7);
    flipInMainExtent(BLOCK);
    cutPower();

    assertThat(read(volume, View.PLAIN, BLOCK, BLOCK)).as("with the snapshot deleted").isNotNull();
    assertThat(read(volume, AFTER, 0, BLOCK)).isNotNull();
  }

  @Test
  void aResyncBreaksTheSeal() throws Exception {
    volume = store.replica(COPY, UNIT);
    seal();
    volume = store.replica(ID, UNIT);

    assertThat(copy().records().seal().covers(SNAPSHOT)).isFalse();
  }

  @Test
  void aBlockWhoseChecksumIsCorruptIsLeftToAnotherCopy() throws Exception {
    flipInMainExtent(7);

    corruptChecksums();

    assertThat(salvage(volume).doubted().get(0)).isTrue();
  }

  @Test
  void aSingleCopyLosesNoLayerWithItsChecksums() throws Exception {
    write(volume, AFTER, BLOCK, BLOCK, 1);
    seal();

    corruptChecksums();

    assertThat(read(volume, SNAPSHOT, 0, BLOCK)).isEqualTo(filled(BLOCK, 1));
    assertThat(read(volume, AFTER, 0, 4 * BLOCK)).isEqualTo(filled(4 * BLOCK, 1));
  }

  @Test
  void aCompressedUnitLosesNothingWithItsChecksums() throws Exception {
    write(volume, View.PLAIN, 0, UNIT, 1);
    volume.rewriter().compress(List.of(0L));
    volume.flushAndWait();
    assertThat(store.compression().savings().plainBytes()).isEqualTo(UNIT);

    corruptChecksums();

    assertThat(read(volume, View.PLAIN, 0, UNIT)).isEqualTo(filled(UNIT, 1));
  }

  /** Overwrites the first page of each file of checksums, between two runs. */
  private void corruptChecksums() throws Exception {
    volume.flushAndWait();
    store.close();
    for (String name : List.of("sums-1024k-0", "sums-64k-0")) {
      if (Files.exists(directory.resolve(name))) {
        Files.write(directory.resolve(name), filled(BLOCK, 5), StandardOpenOption.WRITE);
      }
    }
    open();
  }

  private void seal() {
    store.checksumSyncer().start();
    volume.seal(1);
    await().atMost(Duration.ofSeconds(20)).until(() -> volume.records().seal().covers(SNAPSHOT));
  }

  /** The page cache is kept, but the store can't know that. */
  private void cutPower() throws Exception {
    volume.flushAndWait();
    Path image = directory.resolveSibling(directory.getFileName() + "-cut");
    StoppedStore.copy(directory, image);
    store.close();
    Files.delete(image.resolve("run"));
    directory = Files.move(image, directory.resolve("cut"));
    open();
  }

  private static List<Long> checksums(LineageStore of, View view) {
    CompletableFuture<List<Long>> words = new CompletableFuture<>();
    of.digestViews(0, List.of(0L), number -> view, false, words::complete);
    return words.join();
  }
}
