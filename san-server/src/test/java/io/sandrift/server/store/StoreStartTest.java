package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.index.IndexKeys;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** What a start reads, and what it leaves for later. On real files. */
@Tag("S11")
class StoreStartTest {
  private static final int UNIT = 1 << 20;
  private static final int BLOCK = BlockMasks.BYTES;
  private static final VolumeId ID = CrashingStore.ID;
  private static final View AFTER = new View(0, 1, View.NOW, null);

  @TempDir Path temporary;
  private Path directory;
  private ExtentStore store;

  @BeforeEach
  void writeOnes() throws Exception {
    directory = temporary.resolve("running");
    reopen();
    disk(View.PLAIN).write(0, 0, filled(BLOCK, 1));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aLargeStoreKnowsItsExtentsWithoutTheirMapsOrFiles() throws Exception {
    enterExtents(100_000);

    reopen();

    assertThat(volume().allocatedBytes()).isEqualTo(100_000L * UNIT);
    assertThat(volume().isAllocated(99_999)).isTrue();
    assertThat(volume().records().knownMainExtent(99_999)).isEqualTo(UnitMap.UNKNOWN);
    assertThat(volume().slots().openFiles()).containsOnlyKeys(0);
    assertThat(volume().slots().next()).isEqualTo(100_000);
  }

  @Test
  void aScrubFindsRotInAFileThatNobodyHasOpened() throws Exception {
    int inSecondFile = (int) (FileLayer.FILE_BYTES / UNIT);
    enterExtents(inSecondFile + 1);
    reopen();
    disk(View.PLAIN).write(inSecondFile, 0, filled(BLOCK, 2));
    reopen();
    StoppedStore.flip(directory.resolve("extents-1024k-1"), 7);

    store.scrubber().start(Duration.ofMillis(1), 1L << 40);
    await().until(() -> store.damage().blocks() == 1);
    reopen();

    assertThat(store.damage().units(ID)).containsExactly((long) inSecondFile);
  }

  @Test
  void aFileThatVanishesBeforeItsFirstUseIsNotMadeAnew() throws Exception {
    int inSecondFile = (int) (FileLayer.FILE_BYTES / UNIT);
    enterExtents(inSecondFile + 1);
    reopen();
    disk(View.PLAIN).write(inSecondFile, 0, filled(BLOCK, 2));
    reopen();
    Path file = directory.resolve("extents-1024k-1");
    Path away = Files.move(file, temporary.resolve("away"));

    assertThatThrownBy(() -> volume().slots().read(inSecondFile, 0, ByteBuffer.allocate(BLOCK)))
        .hasMessageContaining("was removed");

    Files.move(away, file);
    assertThat(disk(View.PLAIN).read(inSecondFile, 0, BLOCK)).isEqualTo(filled(BLOCK, 2));
  }

  @Test
  void aStoreClosesWhileItRenewsTheSumsThatAPowerCutTook() throws Exception {
    kill();
    Files.delete(directory.resolve("run"));
    ExtentStore recovering = ExtentStore.open(directory, StoreOptions.DEFAULT);
    recovering.scrubber().start(Duration.ZERO, 1);
    await().until(() -> recovering.scrubber().readBytes() > 0);

    assertThat(CompletableFuture.runAsync(recovering::close))
        .succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void aPowerCutBeginsNoScrubUnlessTheRenewalOfItsSumsIsInterrupted() throws Exception {
    kill();
    Files.delete(directory.resolve("run"));
    try (ExtentStore recovering = ExtentStore.open(directory, StoreOptions.DEFAULT)) {
      recovering.scrubber().start(Duration.ofDays(14), 1);
      await().until(() -> recovering.scrubber().readBytes() > 0);
      assertThat(recovering.scrubber().progress().isRunning()).isFalse();
    }

    try (ExtentStore next = ExtentStore.open(directory, StoreOptions.DEFAULT)) {
      next.scrubber().start(Duration.ofDays(14), 1);
      assertThat(next.scrubber().progress().isRunning()).isTrue();
    }
  }

  @Test
  void theSummaryIsMadeAnewAfterAVersionThatDoesNotKeepIt() throws Exception {
    store.close();
    try (RocksDB index = RocksDB.open(directory.resolve("index").toString())) {
      index.delete(IndexKeys.file("store.json"));
      index.delete(IndexKeys.extent(ID, 0));
      index.put(IndexKeys.extent(ID, 5000), IndexKeys.value(0));
    }

    reopen();
    reopen();

    assertThat(volume().isAllocated(0)).isFalse();
    assertThat(disk(View.PLAIN).read(5000, 0, BLOCK)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void aRecordThatIsLostRefusesTheStart() throws Exception {
    store.close();
    try (RocksDB index = RocksDB.open(directory.resolve("index").toString())) {
      index.delete(IndexKeys.extent(ID, 0));
    }

    assertThatThrownBy(this::reopen).hasMessageContaining("don't match their summary");
  }

  @Test
  void aKillLosesNoWriteThoughTheJournalHasFilledUp() throws Exception {
    int units = 24;
    for (int block = 0; block < units * UNIT / BLOCK; block++) {
      disk(AFTER).write(block % units, block / units * BLOCK, filled(BLOCK, 2));
    }

    kill();
    reopen();

    for (int unit = 0; unit < units; unit++) {
      assertThat(disk(AFTER).read(unit, 0, UNIT)).isEqualTo(filled(UNIT, 2));
    }
  }

  @Test
  void aJournalThatIsDamagedOrMissingRefusesTheStart() throws Exception {
    disk(AFTER).write(0, 0, filled(BLOCK, 2));
    disk(AFTER).write(0, BLOCK, filled(BLOCK, 2));
    kill();
    Path journal = directory.resolve("journal");

    for (int position : List.of(3, 8, 60)) {
      StoppedStore.flip(journal, position);
      assertThatThrownBy(this::reopen).hasMessageContainingAll("journal", "Nothing was changed");
      StoppedStore.flip(journal, position);
    }
    Files.delete(journal);
    assertThatThrownBy(this::reopen).hasMessageContaining("journal is missing");
  }

  @Test
  void anIdleStorePlansNothingUntilItIsUsed() throws Exception {
    disk(View.PLAIN).read(0, 0, BLOCK);

    for (int i = 0; i < 10; i++) {
      store.clearer().runOnce(true);
    }

    assertThat(store.clearer().isIdle()).isTrue();
    disk(View.PLAIN).write(1, 0, filled(BLOCK, 2));
    assertThat(store.clearer().isIdle()).isFalse();
  }

  private void enterExtents(int end) throws Exception {
    VolumeSummary volume = store.index().summary().volume(ID);
    store
        .index()
        .writer()
        .write(
            batch -> {
              for (int unit = 1; unit < end; unit++) {
                batch.putExtent(volume, unit, unit);
              }
            });
  }

  private void kill() throws IOException {
    Path killed = temporary.resolve("killed");
    StoppedStore.copy(directory, killed);
    directory = killed;
  }

  private void reopen() throws StoreException {
    if (store != null) {
      store.close();
    }
    store = ExtentStore.open(directory, StoreOptions.DEFAULT);
  }

  private LineageStore volume() throws StoreException {
    return store.replica(ID, UNIT);
  }

  private Disk disk(View view) throws StoreException {
    LineageStore volume = volume();
    return new Disk(
        request -> {
          request.setView(view);
          volume.submit(request);
        });
  }
}
