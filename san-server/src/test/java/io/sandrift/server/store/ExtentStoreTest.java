package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.block.Stage;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.lang.Thread.State;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
class ExtentStoreTest {

  private static final int UNIT = 1024 * 1024;
  private static final VolumeId A = VolumeId.parse("00000000-0000-0000-0000-00000000000a");
  private static final VolumeId B = VolumeId.parse("00000000-0000-0000-0000-00000000000b");
  private static final VolumeId C = VolumeId.parse("00000000-0000-0000-0000-00000000000c");

  @TempDir Path directory;

  @Test
  void unwrittenRangesReadAsZerosAndTakeNoSpace() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      assertThat(disk.read(5, 100, 4096)).isEqualTo(new byte[4096]);
      assertThat(disk.isAllocated(5)).isFalse();
      assertThat(store.allocatedBytes(A)).isZero();
    }
  }

  @Test
  void aWriteTakesOneExtentAndLeavesTheRestOfItZero() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      assertThat(disk.write(7, 8192, filled(512, 1))).isEqualTo(IoStatus.OK);
      assertThat(disk.read(7, 8192, 512)).isEqualTo(filled(512, 1));
      assertThat(disk.read(7, 8192 + 512, 4096)).isEqualTo(new byte[4096]);
      assertThat(store.extentBytes(A)).isEqualTo(UNIT);
    }
  }

  @Test
  void aStoreThatIsOpenedAgainHasItAll() throws Exception {
    try (ExtentStore store = open()) {
      disk(store, A).write(3, 0, filled(4096, 3));
      disk(store, B).write(3, 0, filled(4096, 4));
    }
    try (ExtentStore store = open()) {
      assertThat(disk(store, A).read(3, 0, 4096)).isEqualTo(filled(4096, 3));
      assertThat(disk(store, B).read(3, 0, 4096)).isEqualTo(filled(4096, 4));
      assertThat(store.volumes()).containsExactlyInAnyOrder(A, B);
    }
  }

  @Test
  void aUnitThatIsZeroedWholeGivesItsExtentBack() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(4096, 9));
      assertThat(disk.zero(0, 0, UNIT)).isEqualTo(IoStatus.OK);
      assertThat(disk.isAllocated(0)).isFalse();
      assertThat(disk.read(0, 0, 4096)).isEqualTo(new byte[4096]);
    }
  }

  @Test
  void aUnitThatIsZeroedInPartKeepsTheRest() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(3000, 9));
      disk.zero(0, 1000, 1000);
      assertThat(disk.read(0, 0, 1000)).isEqualTo(filled(1000, 9));
      assertThat(disk.read(0, 1000, 1000)).isEqualTo(new byte[1000]);
      assertThat(disk.read(0, 2000, 1000)).isEqualTo(filled(1000, 9));
    }
  }

  @Test
  void onceReadsWaitForADiskOtherThreadsReadAndWrite() throws Exception {
    VolatileFiles files = new VolatileFiles();
    try (ExtentStore store = open(files)) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(4096, 9));
      files.setReadTime(Duration.ofMillis(2));
      for (int i = 0; i < 8; i++) {
        disk.read(0, 0, 4096);
      }
      assertThat(threadsThatReadAndWrite(store)).doesNotContain(Thread.currentThread());
    }
  }

  @Test
  void neitherAnUncachedReadNorAWriteBehindItHoldsUpTheCaller() throws Exception {
    VolatileFiles files = new VolatileFiles();
    CompletableFuture<Void> answers = new CompletableFuture<>();
    CompletableFuture<IoStatus> read = new CompletableFuture<>();
    CompletableFuture<IoStatus> written = new CompletableFuture<>();
    ByteBuf found = Unpooled.buffer(4096).writeZero(4096);
    ByteBuf newer = Unpooled.wrappedBuffer(filled(4096, 7));
    try (ExtentStore store = open(files)) {
      disk(store, A).write(0, 0, filled(4096, 9));
      files.evictUntil(answers.completeOnTimeout(null, 20, TimeUnit.SECONDS).copy());

      store.replica(A, UNIT).submit(Requests.read(0, 0, found, 0, 4096, read::complete));
      await().until(files::isDiskAwaited);
      store.replica(A, UNIT).submit(Requests.write(0, 0, newer, 0, 4096, written::complete));

      assertThat(answers.complete(null)).as("both calls returned before the disk").isTrue();
      assertThat(List.of(read.join(), written.join())).containsOnly(IoStatus.OK);
      assertThat(found.array()).isEqualTo(filled(4096, 9));
    }
  }

  @Test
  void uncachedReadsDoNotSendCachedOnesToOtherThreads() throws Exception {
    VolatileFiles files = new VolatileFiles();
    try (ExtentStore store = open(files)) {
      disk(store, A).write(0, 0, filled(4096, 9));
      for (int i = 0; i < 8; i++) {
        CompletableFuture<Void> answers = new CompletableFuture<>();
        CompletableFuture<IoStatus> read = new CompletableFuture<>();
        files.evictUntil(answers);
        store
            .replica(A, UNIT)
            .submit(Requests.read(0, 0, Unpooled.buffer(4096), 0, 4096, read::complete));
        await().pollInterval(Duration.ofMillis(5)).until(files::isDiskAwaited);
        answers.complete(null);
        read.join();
      }
      assertThat(threadsThatReadAndWrite(store)).containsOnly(Thread.currentThread());
    }
  }

  @Test
  void onceWritesWaitForADiskOtherThreadsReadAndWrite() throws Exception {
    VolatileFiles files = new VolatileFiles();
    try (ExtentStore store = open(files)) {
      files.setWriteTime(Duration.ofMillis(2));
      for (int i = 0; i < 8; i++) {
        disk(store, A).write(0, 0, filled(4096, 9));
      }
      assertThat(threadsThatReadAndWrite(store)).doesNotContain(Thread.currentThread());
    }
  }

  @Test
  void slowCopyDoesNotMoveClientRequestsToOtherThreads() throws Exception {
    VolatileFiles files = new VolatileFiles();
    try (ExtentStore store = open(files)) {
      disk(store, A).write(0, 0, filled(4096, 9));
      LineageStore volume = store.replica(A, UNIT);
      files.setReadTime(Duration.ofMillis(2));
      files.setWriteTime(Duration.ofMillis(2));
      for (int i = 0; i < 16; i++) {
        CompletableFuture<HistoryPart> read = new CompletableFuture<>();
        CompletableFuture<IoStatus> restored = new CompletableFuture<>();
        volume.readHistory(0, HistoryPart.Place.startOf(0), 1, ReadSource.DISK, read::complete);
        volume.restoreHistory(1 + i, read.join(), false, restored::complete);
        assertThat(restored.join()).isEqualTo(IoStatus.OK);
        read.join().release();
      }
      assertThat(threadsThatReadAndWrite(store)).containsOnly(Thread.currentThread());
    }
  }

  /** One that reads a block of A, and one that writes it. */
  private static List<Thread> threadsThatReadAndWrite(ExtentStore store) throws Exception {
    Stage replica = store.replica(A, UNIT);
    ByteBuf block = Unpooled.directBuffer(4096).writeZero(4096);
    CompletableFuture<Thread> reader = new CompletableFuture<>();
    CompletableFuture<Thread> writer = new CompletableFuture<>();
    replica.submit(
        Requests.read(0, 0, block, 0, 4096, status -> reader.complete(Thread.currentThread())));
    replica.submit(
        Requests.write(0, 0, block, 0, 4096, status -> writer.complete(Thread.currentThread())));
    List<Thread> threads =
        List.of(reader.get(20, TimeUnit.SECONDS), writer.get(20, TimeUnit.SECONDS));
    block.release();
    return threads;
  }

  @Test
  void anExtentThatIsUsedAgainShowsNothingOfItsFormerOwner() throws Exception {
    try (ExtentStore store = open(new StoreOptions(UNIT, 0, 2))) {
      disk(store, A).write(0, 0, filled(UNIT, 0xaa));
      store.delete(A);
      await().atMost(Duration.ofSeconds(20)).until(() -> store.usage().reclaiming() == 0);
      Disk other = disk(store, B);
      assertThat(other.write(9, 0, filled(512, 1))).isEqualTo(IoStatus.OK);
      assertThat(other.read(9, 512, UNIT - 512)).isEqualTo(new byte[UNIT - 512]);
    }
  }

  @Test
  void aVolumeThatWasDeletedTakesNoMoreRequestsAndClaimsNothing() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(512, 1));
      store.delete(A);
      assertThat(disk.write(0, 0, filled(512, 2))).isEqualTo(IoStatus.UNAVAILABLE);
      assertThat(disk.zero(0, 0, UNIT)).isEqualTo(IoStatus.UNAVAILABLE);
      assertThat(disk.flush()).isEqualTo(IoStatus.UNAVAILABLE);
    }
  }

  /** The second one must not take what the next volume has got from the first. */
  @Test
  void aVolumeThatTwoThreadsDeleteIsFreedOnce() throws Exception {
    VolatileFiles files = new VolatileFiles();
    try (ExtentStore store = open(files)) {
      Stage replica = store.replica(A, UNIT);
      Disk disk = new Disk(replica);
      disk.write(0, 0, filled(UNIT, 1));
      CountDownLatch mayBeCleared = new CountDownLatch(1);
      files.setSyncHook(() -> awaitQuietly(mayBeCleared));
      files.setWriteTime(Duration.ofSeconds(1));
      Thread write = begin(() -> disk.write(0, 0, filled(512, 2)));
      // Both find the volume, and wait for this write to end.
      Thread one = begin(() -> store.delete(A));
      Thread other = begin(() -> store.delete(A));
      for (Thread thread : List.of(write, one, other)) {
        thread.join(20_000);
      }
      long reclaiming = store.usage().reclaiming();
      mayBeCleared.countDown();
      assertThat(reclaiming).isEqualTo(UNIT);
      assertThat(store.usage().allocated()).isZero();
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  private static void awaitQuietly(CountDownLatch latch) throws IOException {
    try {
      if (!latch.await(20, TimeUnit.SECONDS)) {
        throw new IOException("nobody let this continue");
      }
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  /** Takes a step on a thread of its own, up to where that waits. */
  private static Thread begin(Step step) {
    Thread thread =
        new Thread(
            () -> {
              try {
                step.run();
              } catch (Exception e) {
                throw new IllegalStateException(e);
              }
            });
    thread.start();
    await()
        .atMost(Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(1))
        .until(
            () ->
                EnumSet.of(State.WAITING, State.TIMED_WAITING, State.TERMINATED)
                    .contains(thread.getState()));
    return thread;
  }

  /** Another thread writes and flushes all the while: each request ends, and nothing is left. */
  @Test
  void aVolumeIsDeletedBelowWritesAndFlushes() throws Exception {
    try (ExtentStore store = open(new StoreOptions(8L * UNIT, 0, 2))) {
      Disk disk = disk(store, A);
      CountDownLatch begun = new CountDownLatch(1);
      CompletableFuture<IoStatus> last =
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  IoStatus status = IoStatus.OK;
                  for (int i = 0; status == IoStatus.OK; i++) {
                    status = disk.write(i % 8, 0, filled(4096, i));
                    status = status == IoStatus.OK ? disk.flush() : status;
                    begun.countDown();
                  }
                  return status;
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              });
      assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
      store.delete(A);
      assertThat(last.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.UNAVAILABLE);
      await().atMost(Duration.ofSeconds(20)).until(() -> store.usage().reclaiming() == 0);
      Disk other = disk(store, B);
      for (int unit = 0; unit < 8; unit++) {
        assertThat(other.write(unit, 0, filled(512, 1))).isEqualTo(IoStatus.OK);
        assertThat(other.read(unit, 512, UNIT - 512)).isEqualTo(new byte[UNIT - 512]);
      }
    }
  }

  /** UNMAP beside flushes: what was unmapped reads as zeros, and the rest is durable. */
  @Test
  void rangeZeroedDuringAFlushStaysZero() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      for (int round = 0; round < 20; round++) {
        disk.write(0, 0, filled(4096, 1));
        disk.write(1, 0, filled(4096, 2));
        CompletableFuture<IoStatus> flushed = new CompletableFuture<>();
        store.replica(A, UNIT).submit(Requests.flush(flushed::complete));
        assertThat(disk.zero(0, 0, UNIT)).isEqualTo(IoStatus.OK);
        assertThat(flushed.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.OK);
        assertThat(disk.isAllocated(0)).isFalse();
        assertThat(disk.read(0, 0, 4096)).isEqualTo(new byte[4096]);
      }
    }
    try (ExtentStore store = open()) {
      assertThat(disk(store, A).isAllocated(0)).isFalse();
      assertThat(disk(store, A).read(1, 0, 4096)).isEqualTo(filled(4096, 2));
    }
  }

  @Test
  void compareAndWriteWritesOnlyWhereItFindsWhatItExpects() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(512, 1));
      assertThat(disk.compareAndWrite(0, 0, filled(512, 2), filled(512, 3)))
          .isEqualTo(IoStatus.MISCOMPARE);
      assertThat(disk.read(0, 0, 512)).isEqualTo(filled(512, 1));
      assertThat(disk.compareAndWrite(0, 0, filled(512, 1), filled(512, 3))).isEqualTo(IoStatus.OK);
      assertThat(disk.read(0, 0, 512)).isEqualTo(filled(512, 3));
    }
  }

  @Test
  void aFullStoreRefusesWritesThatNeedSpaceAndTakesThemWhenSomeIsFreed() throws Exception {
    try (ExtentStore store = open(new StoreOptions(2L * UNIT, 0, 2))) {
      Disk disk = disk(store, A);
      assertThat(disk.write(0, 0, filled(UNIT, 1))).isEqualTo(IoStatus.OK);
      assertThat(disk.write(1, 0, filled(UNIT, 1))).isEqualTo(IoStatus.OK);
      assertThat(disk.write(2, 0, filled(512, 1))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.write(1, 512, filled(512, 2)))
          .as("what has its space")
          .isEqualTo(IoStatus.OK);
      assertThat(disk.read(0, 0, 512)).isEqualTo(filled(512, 1));
      disk.zero(0, 0, UNIT);
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> disk.write(2, 0, filled(512, 3)) == IoStatus.OK);
    }
  }

  /** Slots of one size that were freed are no use to extents of another. */
  @Test
  void extentsOfAllSizesTogetherKeepToTheCapacity() throws Exception {
    try (ExtentStore store = open(new StoreOptions(UNIT, 0, 2))) {
      disk(store, A).write(0, 0, filled(512, 1));
      store.delete(A);
      await().atMost(Duration.ofSeconds(20)).until(() -> store.usage().reclaiming() == 0);
      Disk halves = new Disk(store.replica(B, UNIT / 2));
      assertThat(halves.write(0, 0, filled(512, 1))).isEqualTo(IoStatus.OK);
      assertThat(disk(store, C).write(0, 0, filled(512, 1))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(halves.write(1, 0, filled(512, 1))).isEqualTo(IoStatus.OK);
    }
  }

  @Test
  void aDiskThatFillsUpIsSaidToBeFullAndLosesNothing() throws Exception {
    VolatileFiles files = new VolatileFiles();
    try (ExtentStore store = open(files)) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(512, 1));
      files.setFull(true);
      assertThat(disk.write(0, 0, filled(512, 2))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.write(5, 0, filled(512, 2))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.isAllocated(5)).isFalse();
      assertThat(disk.read(0, 0, 512)).isEqualTo(filled(512, 1));
      files.setFull(false);
      assertThat(disk.write(5, 0, filled(512, 2))).isEqualTo(IoStatus.OK);
    }
  }

  @Test
  void theReserveOfTheFileSystemIsLeftAlone() throws Exception {
    VolatileFiles files = new VolatileFiles();
    files.setUsableBytes(10L * UNIT);
    try (ExtentStore store =
        ExtentStore.open(directory, new StoreOptions(0, 10L * UNIT, 2), files)) {
      assertThat(disk(store, A).write(0, 0, filled(512, 1))).isEqualTo(IoStatus.NO_SPACE);
    }
  }

  @Test
  void afterAFailedSyncNoFlushClaimsThatAnythingIsSafe() throws Exception {
    VolatileFiles files = new VolatileFiles();
    try (ExtentStore store = open(files)) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(512, 1));
      files.setSyncFails(true);
      assertThat(disk.flush()).isEqualTo(IoStatus.MEDIUM_ERROR);
      files.setSyncFails(false);
      assertThat(disk.flush()).isEqualTo(IoStatus.MEDIUM_ERROR);
    }
  }

  /** The kernel reports a failed write only once, to the first thread that syncs the file. */
  @Test
  void failedSyncOfFreedSpaceAlsoFailsEveryFlush() throws Exception {
    VolatileFiles files = new VolatileFiles();
    try (ExtentStore store = open(files)) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(UNIT, 1));
      disk.write(1, 0, filled(512, 1));
      files.setSyncFails(true);
      assertThat(disk.zero(0, 0, UNIT)).isEqualTo(IoStatus.OK);
      await().atMost(Duration.ofSeconds(20)).until(() -> !store.isHealthy());
      files.setSyncFails(false);
      assertThat(disk.flush()).isEqualTo(IoStatus.MEDIUM_ERROR);
    }
  }

  @Test
  void aSecondOpenIsRefusedAndNamesTheHolder() throws Exception {
    try (ExtentStore store = open()) {
      assertThat(store).isNotNull();
      assertThatThrownBy(this::open)
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("in use by process " + ProcessHandle.current().pid());
    }
    open().close();
  }

  @Test
  void aNewerFormatIsRefused() throws Exception {
    open().close();
    Path superblock = directory.resolve("store.json");
    Files.writeString(
        superblock, Files.readString(superblock).replace("\"format\":1", "\"format\":38"));
    assertThatThrownBy(this::open)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("format 38");
  }

  @Test
  void aSuperblockWithAFlippedBitInItsFormatIsRefused() throws Exception {
    open().close();
    Path superblock = directory.resolve("store.json");
    Files.writeString(
        superblock, Files.readString(superblock).replace("\"format\":1", "\"format\":3"));
    assertThatThrownBy(this::open)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("doesn't match its checksum");
  }

  @Test
  void aDamagedSuperblockIsRefused() throws Exception {
    open().close();
    Files.writeString(directory.resolve("store.json"), "{nonsense");
    assertThatThrownBy(this::open)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("store.json is damaged");
  }

  @Test
  void aMissingIndexIsRefused() throws Exception {
    open().close();
    try (Stream<Path> files = Files.walk(directory.resolve("index"))) {
      files.sorted(Comparator.reverseOrder()).forEach(path -> path.toFile().delete());
    }
    assertThatThrownBy(this::open)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("is missing");
  }

  @Test
  void aDamagedIndexIsRefused() throws Exception {
    try (ExtentStore store = open()) {
      disk(store, A).write(0, 0, filled(512, 1));
    }
    open().close();
    try (Stream<Path> files = Files.list(directory.resolve("index"))) {
      for (Path table : files.filter(path -> path.toString().endsWith(".sst")).toList()) {
        overwrite(table, Files.size(table) / 3, 200);
      }
    }
    Path manifest;
    try (Stream<Path> files = Files.list(directory.resolve("index"))) {
      manifest =
          files
              .filter(path -> path.getFileName().toString().startsWith("MANIFEST"))
              .findFirst()
              .orElseThrow();
    }
    overwrite(manifest, 10, 30);
    assertThatThrownBy(this::open)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("backup");
  }

  @Test
  void anExtentFileThatIsMissingOrTooShortIsRefused() throws Exception {
    try (ExtentStore store = open()) {
      disk(store, A).write(0, 0, filled(UNIT, 1));
    }
    Path file = directory.resolve("extents-1024k-0");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(UNIT / 2);
    }
    assertThatThrownBy(this::open)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("shorter");
    Files.delete(file);
    assertThatThrownBy(this::open)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("missing");
  }

  @Test
  void refusedStoreIsUnchangedAndOpensAfterRepair() throws Exception {
    try (ExtentStore store = open()) {
      disk(store, A).write(0, 0, filled(UNIT, 1));
    }
    Path file = directory.resolve("extents-1024k-0");
    Path aside = directory.resolve("aside");
    Files.move(file, aside);
    assertThatThrownBy(this::open).isInstanceOf(StoreException.class);
    Files.move(aside, file, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    try (ExtentStore store = open()) {
      assertThat(disk(store, A).read(0, 0, UNIT)).isEqualTo(filled(UNIT, 1));
    }
  }

  private ExtentStore open() throws StoreException {
    return open(StoreOptions.DEFAULT);
  }

  private ExtentStore open(StoreOptions options) throws StoreException {
    return ExtentStore.open(directory, options);
  }

  private ExtentStore open(VolatileFiles files) throws StoreException {
    return ExtentStore.open(directory, StoreOptions.DEFAULT, files);
  }

  private static Disk disk(ExtentStore store, VolumeId id) throws StoreException {
    return new Disk(store.replica(id, UNIT));
  }

  private static void overwrite(Path file, long position, int length) throws Exception {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(filled(length, 0x5a)), position);
    }
  }
}
