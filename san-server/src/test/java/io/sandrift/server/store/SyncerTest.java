package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.block.Stage;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.sync.Syncer;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Flushes beside other syncs, stopped where it matters. */
@Tag("S11")
class SyncerTest {

  private static final int UNIT = 64 * 1024;
  private static final VolumeId A = VolumeId.parse("00000000-0000-0000-0000-00000000000a");

  @TempDir Path directory;

  private final VolatileFiles files = new VolatileFiles();

  @Test
  void aSecondFlushWaitsForTheSyncThatHasTakenItsData() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Stage replica = store.replica(A, UNIT);
      new Disk(replica).write(0, 0, filled(512, 1));
      CountDownLatch begun = new CountDownLatch(1);
      CountDownLatch mayEnd = new CountDownLatch(1);
      files.setSyncHook(
          () -> {
            begun.countDown();
            awaitQuietly(mayEnd);
          });
      CompletableFuture<IoStatus> first = flush(replica);
      assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
      CompletableFuture<IoStatus> second = flush(replica);
      assertThat(second).as("while the first still syncs").isNotDone();
      mayEnd.countDown();
      assertThat(first.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.OK);
      assertThat(second.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.OK);
    }
  }

  @Test
  void aFlushSyncsAllOfItsVolumesWritesAndSparesABusyNeighbours() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      Disk neighbour = new Disk(store.replica(VolumeId.random(), UNIT));
      for (int unit = 0; unit < 8; unit++) {
        disk.write(unit, 0, filled(UNIT, 1));
      }
      disk.flush();
      neighbour.write(0, 0, filled(Syncer.MANY_FOREIGN_BYTES, 99));
      Random random = new Random(1);
      for (int round = 2; round < 50; round++) {
        for (int write = random.nextInt(3); write >= 0; write--) {
          disk.write(random.nextInt(8), 0, filled(UNIT, round));
        }

        assertThat(disk.flush()).isEqualTo(IoStatus.OK);
        assertThat(files.unsyncedValues()).containsExactly(99);
      }
      assertThat(neighbour.flush()).isEqualTo(IoStatus.OK);
      assertThat(files.unsyncedValues()).isEmpty();
    }
  }

  /**
   * The kernel reports a write failure only once. Here the reclaimer gets the report, and a
   * concurrent sync of the same file for a flush succeeds.
   */
  @Test
  void aFlushFailsWhenAnotherSyncWasToldOfItsFailure() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Stage replica = store.replica(A, UNIT);
      new Disk(replica).write(0, 0, filled(512, 1));
      AtomicInteger syncs = new AtomicInteger();
      CountDownLatch begun = new CountDownLatch(1);
      CountDownLatch mayFail = new CountDownLatch(1);
      files.setSyncHook(
          () -> {
            if (syncs.getAndIncrement() == 0) {
              begun.countDown();
              awaitQuietly(mayFail);
              throw new IOException("Input/output error");
            }
          });
      SlotPool slots = ((LineageStore) replica).slots();
      CompletableFuture<Void> other =
          CompletableFuture.runAsync(
              () -> {
                try {
                  store.syncer().syncFiles(Map.of(slots, Set.of(0)));
                } catch (IOException e) {
                  // As meant.
                }
              });
      assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
      CompletableFuture<IoStatus> flushed = flush(replica);
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> flushed.isDone() || isBlocked("store-sync"));
      mayFail.countDown();
      other.get(20, TimeUnit.SECONDS);
      assertThat(flushed.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.MEDIUM_ERROR);
      assertThat(store.isHealthy()).isFalse();
    }
  }

  @ParameterizedTest(name = "one fails: {0}")
  @ValueSource(booleans = {false, true})
  void aFlushSyncsAllItsFilesAtOnceAndWaitsForEach(boolean oneFails) throws Exception {
    int count = 16;
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      LineageStore volume = store.replica(A, UNIT);
      for (int file = 0; file < count; file++) {
        volume.dirty().markFile(file, file * (FileLayer.FILE_BYTES / UNIT));
      }
      CountDownLatch inFlight = new CountDownLatch(count);
      CountDownLatch mayEnd = new CountDownLatch(1);
      AtomicInteger helped = new AtomicInteger();
      files.setSyncHook(
          () -> {
            inFlight.countDown();
            awaitQuietly(inFlight);
            if (!Thread.currentThread().getName().equals("store-sync")
                && helped.incrementAndGet() == count - 1) {
              awaitQuietly(mayEnd);
              if (oneFails) {
                throw new IOException("Input/output error");
              }
            }
          });

      CompletableFuture<IoStatus> flushed = flush(volume);

      await().atMost(Duration.ofSeconds(20)).until(() -> helped.get() == count - 1);
      assertThat(flushed).as("while one file still syncs").isNotDone();
      mayEnd.countDown();
      assertThat(flushed.get(20, TimeUnit.SECONDS))
          .isEqualTo(oneFails ? IoStatus.MEDIUM_ERROR : IoStatus.OK);
    }
  }

  @Test
  void aFirstWriteSyncsTheLogBesideItsDataAndTheRecordAfterItsAnswer() throws Exception {
    AtomicBoolean isWatched = new AtomicBoolean();
    CountDownLatch logSynced = new CountDownLatch(1);
    CountDownLatch answered = new CountDownLatch(1);
    CountDownLatch recorded = new CountDownLatch(1);
    InterceptedFiles.Hook hook =
        (file, method, arguments) -> {
          if (isWatched.get() && file.endsWith("synced") && method.equals("write")) {
            logSynced.countDown();
          } else if (isWatched.get() && file.endsWith("synced") && method.equals("sync")) {
            awaitQuietly(answered);
            recorded.countDown();
          }
        };
    try (ExtentStore store =
        ExtentStore.open(directory, StoreOptions.DEFAULT, InterceptedFiles.of(files, hook))) {
      Disk disk = new Disk(store.replica(A, UNIT));
      disk.write(0, 0, filled(512, 1));
      disk.flush();
      store.syncer().syncIndex();
      disk.write(1, 0, filled(512, 1));
      files.setSyncHook(() -> awaitQuietly(logSynced));
      isWatched.set(true);

      assertThat(disk.flush()).isEqualTo(IoStatus.OK);

      answered.countDown();
      assertThat(recorded.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** After any error, no flush may wait forever or report that data are safe. */
  @Test
  @ExpectedFault("as meant")
  void unexpectedErrorFailsTheFlushAndAllLaterOnes() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      disk.write(0, 0, filled(512, 1));
      files.setSyncHook(
          () -> {
            throw new IllegalStateException("as meant");
          });
      assertThat(disk.flush()).isEqualTo(IoStatus.MEDIUM_ERROR);
      files.setSyncHook(() -> {});
      assertThat(disk.flush()).isEqualTo(IoStatus.MEDIUM_ERROR);
    }
  }

  @Test
  void aFlushWithNothingToSyncIsOverAtOnce() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Stage replica = store.replica(A, UNIT);
      Disk disk = new Disk(replica);
      disk.write(0, 0, filled(512, 1));
      disk.flush();
      long syncs = store.activity().flushes();
      assertThat(flush(replica)).isCompletedWithValue(IoStatus.OK);
      assertThat(store.activity().flushes()).isEqualTo(syncs).isPositive();
      assertThat(store.activity().flushNanos()).isPositive();
    }
  }

  @Test
  void aFlushAfterTheEndIsToBeTriedElsewhere() throws Exception {
    ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files);
    Stage replica = store.replica(A, UNIT);
    store.close();
    assertThat(flush(replica)).isCompletedWithValue(IoStatus.UNAVAILABLE);
  }

  private static CompletableFuture<IoStatus> flush(Stage replica) {
    CompletableFuture<IoStatus> outcome = new CompletableFuture<>();
    replica.submit(Requests.flush(outcome::complete));
    return outcome;
  }

  private static boolean isBlocked(String thread) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(
            other -> other.getName().equals(thread) && other.getState() == Thread.State.BLOCKED);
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
}
