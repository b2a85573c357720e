package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.block.Stage;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.index.IndexDatabase;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/**
 * An index whose log finds no space. RocksDB's next log is {@code /dev/full} here, which takes
 * nothing and says so as a full disk does.
 */
@Tag("S11")
@Tag("gate")
class IndexSpaceTest {

  private static final int UNIT = 4096;
  private static final VolumeId A = VolumeId.parse("00000000-0000-0000-0000-00000000000a");
  private static final VolumeId B = VolumeId.parse("00000000-0000-0000-0000-00000000000b");

  @TempDir Path directory;

  private final VolatileFiles files = new VolatileFiles();
  private final List<Path> full = new ArrayList<>();

  @AfterEach
  void giveSpaceBack() throws Exception {
    for (Path log : full) {
      Files.deleteIfExists(log);
    }
    files.setUsableBytes(Long.MAX_VALUE / 2);
  }

  @Test
  void writesAndFlushesSayThatThereIsNoSpaceUntilThereIsSome() throws Exception {
    assumeTrue(Files.exists(Path.of("/dev/full")));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      disk.write(0, 0, filled(16, 1));
      assertThat(disk.flush()).isEqualTo(IoStatus.OK);
      disk.write(1, 0, filled(16, 2));
      fillUp(store);

      assertThat(disk.write(2, 0, filled(16, 3))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.write(3, 0, filled(16, 3))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.flush()).as("of unit 1, which is new").isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.flush()).as("and again").isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.read(1, 0, 16)).isEqualTo(filled(16, 2));
      assertThat(disk.write(1, 0, filled(16, 4))).as("in place").isEqualTo(IoStatus.OK);
      assertThat(store.isHealthy()).isTrue();
      assertThat(store.activity().isStalled()).isTrue();

      giveSpaceBack();
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> disk.write(2, 0, filled(16, 3)) == IoStatus.OK);
      assertThat(disk.flush()).isEqualTo(IoStatus.OK);
      assertThat(store.activity().isStalled()).isFalse();
    }
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      assertThat(disk.read(0, 0, 16)).isEqualTo(filled(16, 1));
      assertThat(disk.read(1, 0, 16)).isEqualTo(filled(16, 4));
      assertThat(disk.read(2, 0, 16)).isEqualTo(filled(16, 3));
      assertThat(disk.isAllocated(3)).isFalse();
    }
  }

  @Test
  void aStoreWithAFullIndexCanBeClosedAndHasAllThatItTook() throws Exception {
    assumeTrue(Files.exists(Path.of("/dev/full")));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      disk.write(0, 0, filled(16, 1));
      fillUp(store);
      assertThat(disk.write(1, 0, filled(16, 2))).isEqualTo(IoStatus.NO_SPACE);
    }
    giveSpaceBack();
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      assertThat(new Disk(store.replica(A, UNIT)).read(0, 0, 16)).isEqualTo(filled(16, 1));
    }
  }

  /** The log has what came before, and RocksDB counts the change that it refused, or doesn't. */
  @Test
  void diskFullDuringALogWriteRecoversWhenThereIsSpace() throws Exception {
    assumeTrue(Files.exists(Path.of("/dev/full")));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      disk.write(0, 0, filled(16, 1));
      files.setUsableBytes(0);
      assertThat(FullDisk.fillUpUnder(directory.resolve("index"), ".log")).isOne();
      assertThat(disk.write(1, 0, filled(16, 2))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.flush()).isEqualTo(IoStatus.NO_SPACE);
      giveSpaceBack();
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> disk.write(1, 0, filled(16, 3)) == IoStatus.OK);
      assertThat(disk.flush()).isEqualTo(IoStatus.OK);
    }
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      assertThat(disk.read(0, 0, 16)).isEqualTo(filled(16, 1));
      assertThat(disk.read(1, 0, 16)).isEqualTo(filled(16, 3));
    }
  }

  @Test
  void mapsAreLoadedWhileTheIndexCannotBeOpenedAgain() throws Exception {
    assumeTrue(Files.exists(Path.of("/dev/full")));
    Path index = directory.resolve("index");
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      disk.write(0, 0, filled(16, 1));
      files.setUsableBytes(0);
      assertThat(FullDisk.fillUpUnder(index, ".log")).isOne();
      assertThat(disk.write(1, 0, filled(16, 2))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.flush()).isEqualTo(IoStatus.NO_SPACE);
      // Each attempt to open it makes a LOG, and then fails at the LOCK.
      Files.delete(index.resolve("LOG"));
      Files.delete(index.resolve("LOCK"));
      Files.createDirectory(index.resolve("LOCK"));
      giveSpaceBack();
      await().atMost(Duration.ofSeconds(20)).until(() -> Files.exists(index.resolve("LOG")));

      assertThat(store.replica(A, UNIT).records().knownMainExtent(0)).isEqualTo(UnitMap.UNKNOWN);
      assertThat(disk.read(0, 0, 16)).isEqualTo(filled(16, 1));

      Files.delete(index.resolve("LOCK"));
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> disk.write(1, 0, filled(16, 2)) == IoStatus.OK);
    }
  }

  @Test
  void aFlushOfWhatTheIndexHasAlreadyNeedsNoSpace() throws Exception {
    assumeTrue(Files.exists(Path.of("/dev/full")));
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      Stage old = store.replica(A, UNIT);
      Stage grown = store.replica(B, UNIT);
      new Disk(old).write(0, 0, filled(16, 1));
      assertThat(new Disk(old).flush()).isEqualTo(IoStatus.OK);
      new Disk(old).write(0, 0, filled(16, 2));
      new Disk(grown).write(0, 0, filled(16, 3));
      fillUp(store);
      CountDownLatch begun = new CountDownLatch(1);
      CountDownLatch mayEnd = new CountDownLatch(1);
      files.setSyncHook(
          () -> {
            begun.countDown();
            try {
              mayEnd.await(20, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
              throw new IOException(e);
            }
          });
      CompletableFuture<IoStatus> first = flush(grown);
      assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
      // These two wait, and are served together.
      CompletableFuture<IoStatus> needsSpace = flush(grown);
      CompletableFuture<IoStatus> needsNone = flush(old);
      mayEnd.countDown();
      assertThat(first.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.NO_SPACE);
      assertThat(needsSpace.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.NO_SPACE);
      assertThat(needsNone.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.OK);
    }
  }

  private static CompletableFuture<IoStatus> flush(Stage replica) {
    CompletableFuture<IoStatus> outcome = new CompletableFuture<>();
    replica.submit(Requests.flush(outcome::complete));
    return outcome;
  }

  /** Lets RocksDB begin a new log, which is full from the first byte on. */
  private void fillUp(ExtentStore store) throws Exception {
    files.setUsableBytes(0);
    for (int number = 1; number < 100; number++) {
      Path log = directory.resolve("index").resolve(String.format("%06d.log", number));
      if (!Files.exists(log)) {
        full.add(Files.createSymbolicLink(log, Path.of("/dev/full")));
      }
    }
    assertThatThrownBy(() -> store.index().startNewLog())
        .isInstanceOfSatisfying(
            RocksDBException.class, e -> assertThat(IndexDatabase.isNoSpace(e)).isTrue());
  }
}
