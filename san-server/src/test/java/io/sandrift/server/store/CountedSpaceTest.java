package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.server.store.space.VolumeSpace;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A store counts the blocks that its volumes take of the disk, and not whole slots. */
@Tag("S11")
class CountedSpaceTest {
  private static final int UNIT = 1 << 20;
  private static final int BLOCK = 4096;
  private static final VolumeId ID = CrashingStore.ID;
  private static final Duration SOON = Duration.ofSeconds(30);

  /** Too many to be counted before the store starts. */
  private static final int MANY_UNITS = 300;

  @TempDir Path directory;
  private final VolatileFiles files = new VolatileFiles();

  @ParameterizedTest
  @EnumSource(CrashingStore.End.class)
  @Tag("gate")
  void theCountIsRightThroughWritesTrimsSnapshotsAndCrashes(CrashingStore.End end)
      throws Exception {
    Random random = new Random(7);
    try (CrashingStore store = new CrashingStore(directory, UNIT)) {
      for (int number = 0; number < 4; number++) {
        View view = new View(0, number, View.NOW, null);
        for (int i = 0; i < 150; i++) {
          int at = random.nextInt(8 * UNIT / BLOCK) * BLOCK;
          int length = Math.min(UNIT - at % UNIT, BLOCK * (1 + random.nextInt(12)));
          if (i % 5 == 4) {
            store.run(Operation.ZERO, view, at, length, new byte[0]);
          } else {
            store.write(view, at, filled(length, i % 3));
          }
          if (i == 100) {
            store.flush();
          }
        }
        assertCounted(store);
        store.restart(end, random);
        assertCounted(store);
      }
      store.volume.collect(List.of(View.PLAIN), 4, () -> true);
      assertCounted(store);
    }
  }

  @ParameterizedTest
  @EnumSource(CrashingStore.End.class)
  void loggedWritesAreCountedAfterACrashBeforeOrAfterTheirCheckpoint(CrashingStore.End end)
      throws Exception {
    Random random = new Random(7);
    try (CrashingStore store = new CrashingStore(directory, UNIT)) {
      for (int number = 0; number < 6; number += 2) {
        store.openLog();
        View first = new View(0, number, View.NOW, null);
        View second = new View(0, number + 1, View.NOW, null);
        store.withoutCheckpoints(
            () -> {
              writeAndOverwrite(store, first, random);
              store.store.log().checkpoint();
              writeAndOverwrite(store, first, random);
              store.flush();
              writeAndOverwrite(store, second, random);
              assertCounted(store);
              store.crashAfter(0);
              store.write(second, 0, filled(BLOCK, 1));
            });
        store.restart(end, random);
        assertCounted(store);
      }
    }
  }

  /** The replay after a kill skips the logged writes that were overwritten. */
  private static void writeAndOverwrite(CrashingStore store, View view, Random random) {
    for (int i = 0; i < 12; i++) {
      int at = random.nextInt(2 * UNIT / BLOCK) * BLOCK;
      store.writeDurably(view, at, filled(BLOCK, 1));
      if (i % 3 == 0) {
        store.write(view, at, filled(BLOCK, 2));
      }
    }
  }

  private static void assertCounted(CrashingStore store) {
    await()
        .atMost(SOON)
        .pollDelay(Duration.ZERO)
        .until(() -> store.store.usage().reclaiming() == 0);
    assertThat(store.volume.records().slots().space().writtenBytes())
        .isEqualTo(store.files.usedBytes());
  }

  @Test
  void aThinVolumeCountsItsBlocksAndTheirChecksums() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      scatter(store);
      long onDisk = files.usedBytes() + MANY_UNITS / 2 * BLOCK;
      assertThat(store.usage().allocated()).isBetween(onDisk * 98 / 100, onDisk);
    }
  }

  @Test
  void partitionsCountWhatEachHas() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      LineageStore volume = store.replica(ID, UNIT);
      new Disk(volume).write(0, 0, filled(UNIT, 1));
      new Disk(volume).write(1, 0, filled(BLOCK, 1));
      assertThat(volume.bytesByPartition(new StripeLayout(UNIT, 3)))
          .containsExactly(UNIT, BLOCK, 0);
    }
  }

  @Test
  void deletingASnapshotFreesWhatItsSizeSays() throws Exception {
    try (CrashingStore store = new CrashingStore(directory, UNIT)) {
      TestLineage lineage = new TestLineage();
      store.write(lineage.view(0), 0, filled(UNIT / 2, 1));
      long snapshot = lineage.snapshot(0);
      store.write(lineage.view(0), BLOCK, filled(BLOCK, 2));
      store.write(lineage.view(0), UNIT - BLOCK, filled(BLOCK, 2));
      long before = store.store.allocatedBytes(ID);

      assertThat(store.volume.usage(lineage.views(), unit -> true).get(snapshot))
          .isEqualTo(new ViewUsage(UNIT / 2, BLOCK));

      lineage.delete(snapshot);
      store.collect(lineage);
      assertThat(store.store.allocatedBytes(ID)).isEqualTo(before - BLOCK);
    }
  }

  @Test
  void aStartAfterAnOrderlyEndCountsNothing() throws Exception {
    long used = scatterAndClose(files);
    AtomicInteger looks = new AtomicInteger();
    FileLayer watched =
        InterceptedFiles.of(
            files,
            (path, method, arguments) ->
                looks.addAndGet(path.getFileName().toString().startsWith("written") ? 1 : 0));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, watched)) {
      assertThat(store.allocatedBytes(ID)).isEqualTo(used);
      assertThat(looks).hasValue(0);
    }
  }

  @Test
  void aStoreOfAnEarlierVersionIsCountedWithoutReadingItsData() throws Exception {
    FileLayer real = new SystemFiles();
    long used = scatterAndClose(real);
    forgetCounts(real);
    AtomicInteger reads = new AtomicInteger();
    FileLayer watched =
        InterceptedFiles.of(
            real,
            (path, method, arguments) ->
                reads.addAndGet(isExtents(path) && method.startsWith("read") ? 1 : 0));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, watched)) {
      await().atMost(SOON).until(() -> store.allocatedBytes(ID) == used);
      assertThat(reads).hasValue(0);
    }
  }

  @Test
  void whileAStoreIsCountedItSeemsNoFullerThanItIsAndWritesContinue() throws Exception {
    long used = scatterAndClose(files);
    forgetCounts(files);
    CompletableFuture<Void> counting = new CompletableFuture<>();
    CompletableFuture<Void> written = new CompletableFuture<>();
    FileLayer slow =
        InterceptedFiles.of(
            files,
            (path, method, arguments) -> {
              if (method.equals("nextData") && (long) arguments[0] > 10L * UNIT) {
                counting.complete(null);
                written.join();
              }
            });
    try (ExtentStore store = ExtentStore.open(directory, new StoreOptions(8 * UNIT, 0, 2), slow)) {
      LineageStore volume = store.replica(ID, UNIT);
      try {
        await().atMost(SOON).until(counting::isDone);
        assertThat(store.allocatedBytes(ID)).isBetween(1L, used);
        Disk disk = new Disk(volume);
        for (int unit : List.of(0, 100, MANY_UNITS)) {
          assertThat(disk.write(unit, BLOCK, filled(BLOCK, 2))).isEqualTo(IoStatus.OK);
        }
        disk.zero(1, 0, UNIT);
        disk.zero(101, 0, UNIT);
      } finally {
        written.complete(null);
      }
      VolumeSpace space = volume.records().slots().space();
      await().atMost(SOON).until(space::isCounted);
      assertThat(space.writtenBytes()).isEqualTo((MANY_UNITS + 1) * BLOCK);
    }
  }

  @Test
  void countsThatCannotBeKeptFailNoWriteAndHideNoData() throws Exception {
    long used = scatterAndClose(failingCounts());
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      VolumeSpace space = store.replica(ID, UNIT).records().slots().space();
      await().atMost(SOON).until(space::isCounted);
      assertThat(store.allocatedBytes(ID)).isEqualTo(used);
      assertThat(new Disk(store.replica(ID, UNIT)).read(7, 0, BLOCK)).isEqualTo(filled(BLOCK, 1));
    }
  }

  @Test
  void countsThatCouldNotBeKeptAreNotTrustedAfterAKill() throws Exception {
    Path sums = directory.resolve("used");
    ByteBuffer beforeTheEnd = ByteBuffer.allocate(BLOCK);
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, failingCounts())) {
      scatter(store);
      store.clearer().runOnce(true);
      try (FileLayer.ExtentFile file = files.open(sums)) {
        file.read(beforeTheEnd, 0);
      }
    }
    try (FileLayer.ExtentFile file = files.open(sums)) {
      file.write(beforeTheEnd.flip(), 0);
    }
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      VolumeSpace space = store.replica(ID, UNIT).records().slots().space();
      await().atMost(SOON).until(space::isCounted);
      assertThat(space.writtenBytes()).isEqualTo(MANY_UNITS * BLOCK);
    }
  }

  private FileLayer failingCounts() {
    return InterceptedFiles.of(
        files,
        (path, method, arguments) -> {
          if (path.getFileName().toString().startsWith("written") && !method.equals("close")) {
            throw new IOException("Input/output error");
          }
        });
  }

  @Test
  void aDeletedThinVolumePromisesNoMoreSpaceThanItTook() throws Exception {
    CompletableFuture<Void> slowDisk = new CompletableFuture<>();
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      scatter(store);
      files.setSyncHook(slowDisk::join);
      try {
        store.delete(ID);
        assertThat(store.usage().reclaiming()).isBetween((long) BLOCK, (long) MANY_UNITS * BLOCK);
      } finally {
        slowDisk.complete(null);
      }
    }
  }

  /** On ZFS each such question waits for a commit of the whole pool. */
  @Test
  void writesAndTrimsSeekNoHoles() throws Exception {
    AtomicInteger seeks = new AtomicInteger();
    List<String> seeking = List.of("isHole", "isSolid", "nextData", "nextHole");
    FileLayer watched =
        InterceptedFiles.of(
            files, (path, method, arguments) -> seeks.addAndGet(seeking.contains(method) ? 1 : 0));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, watched)) {
      Disk disk = new Disk(store.replica(ID, UNIT));
      disk.write(0, 0, filled(UNIT, 1));
      disk.zero(0, 0, UNIT / 2);
      disk.zero(0, 0, UNIT / 2);
      disk.write(0, BLOCK, filled(BLOCK, 2));
      assertThat(seeks).hasValue(0);
    }
  }

  private static void scatter(ExtentStore store) throws Exception {
    Disk disk = new Disk(store.replica(ID, UNIT));
    for (int unit = 0; unit < MANY_UNITS; unit++) {
      assertThat(disk.write(unit, 0, filled(BLOCK, 1))).isEqualTo(IoStatus.OK);
    }
  }

  private long scatterAndClose(FileLayer layer) throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, layer)) {
      scatter(store);
      return store.allocatedBytes(ID);
    }
  }

  private void forgetCounts(FileLayer layer) throws IOException {
    for (String name : List.of("used", "written-1024k-0")) {
      try (FileLayer.ExtentFile file = layer.open(directory.resolve(name))) {
        file.truncate(0);
      }
    }
  }

  private static boolean isExtents(Path path) {
    return path.getFileName().toString().startsWith("extents");
  }
}
