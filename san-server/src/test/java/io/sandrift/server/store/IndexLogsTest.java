package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;

/**
 * Stores that end while the index has two logs: one whose entries are being moved into a table, and
 * the next one.
 */
@Tag("S11")
class IndexLogsTest {

  private static final int UNIT = 4096;
  private static final VolumeId A = VolumeId.parse("00000000-0000-0000-0000-00000000000a");
  private static final VolumeId B = VolumeId.parse("00000000-0000-0000-0000-00000000000b");

  @TempDir Path temporary;
  private Path killed;

  @BeforeEach
  void begin() {
    RocksDB.loadLibrary(); // which the listener needs before there is a store
    killed = temporary.resolve("killed");
  }

  /** Holds RocksDB up before it has written anything to a table. */
  private static final class Pause extends AbstractEventListener {
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch mayProceed = new CountDownLatch(1);

    Pause() {
      super(EnabledEventCallback.ON_FLUSH_BEGIN);
    }

    @Override
    public void onFlushBegin(RocksDB database, FlushJobInfo info) {
      begun.countDown();
      try {
        mayProceed.await(20, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private interface Steps {
    void run(ExtentStore store) throws Exception;
  }

  /** Ends a process when it has done the first steps with one log, and the others with the next. */
  private List<Path> killAfter(Steps first, Steps second) throws Exception {
    Path directory = temporary.resolve("running");
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT)) {
      disk(store, A).flush();
    }
    Pause pause = new Pause();
    try (ExtentStore store =
        new StoreOpener(directory, StoreOptions.DEFAULT, new SystemFiles(), List.of(pause))
            .open()) {
      first.run(store);
      CompletableFuture<Void> next =
          CompletableFuture.runAsync(
              () -> {
                try {
                  store.index().startNewLog();
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              });
      assertThat(pause.begun.await(20, TimeUnit.SECONDS)).isTrue();
      second.run(store);
      StoppedStore.copy(directory, killed);
      pause.mayProceed.countDown();
      next.get(20, TimeUnit.SECONDS);
    }
    List<Path> logs = logs();
    assertThat(logs).hasSize(2);
    return logs;
  }

  private List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.list(killed.resolve("index"))) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  private static Disk disk(ExtentStore store, VolumeId id) throws StoreException {
    return new Disk(store.replica(id, UNIT));
  }

  private ExtentStore open() throws StoreException {
    return ExtentStore.open(killed, StoreOptions.DEFAULT);
  }

  @Test
  void aKilledProcessLeavesTwoLogsWhole() throws Exception {
    killAfter(
        store -> disk(store, A).write(0, 0, filled(UNIT, 1)),
        store -> disk(store, A).write(1, 0, filled(UNIT, 2)));
    try (ExtentStore store = open()) {
      assertThat(disk(store, A).read(0, 0, UNIT)).isEqualTo(filled(UNIT, 1));
      assertThat(disk(store, A).read(1, 0, UNIT)).isEqualTo(filled(UNIT, 2));
    }
  }

  /** Neither was synced, and the disk happened to write the later one first. */
  @Test
  void aPowerCutMayTakeTheEndOfOneLogAndLeaveTheNext() throws Exception {
    long[] synced = new long[1];
    List<Path> logs =
        killAfter(
            store -> {
              disk(store, A).write(0, 0, filled(UNIT, 1));
              assertThat(disk(store, A).flush()).isEqualTo(IoStatus.OK);
              synced[0] =
                  Files.size(StoppedStore.largest(temporary.resolve("running/index"), ".log"));
              disk(store, B).write(0, 0, filled(UNIT, 2));
            },
            store -> disk(store, B).write(1, 0, filled(UNIT, 3)));
    try (FileChannel log = FileChannel.open(logs.get(0), StandardOpenOption.WRITE)) {
      log.truncate(synced[0]);
    }
    try (ExtentStore store = open()) {
      assertThat(disk(store, A).read(0, 0, UNIT)).isEqualTo(filled(UNIT, 1));
      assertThat(disk(store, B).write(1, 0, filled(16, 4))).isEqualTo(IoStatus.OK);
    }
    try (ExtentStore store = open()) {
      assertThat(disk(store, A).read(0, 0, UNIT)).isEqualTo(filled(UNIT, 1));
      assertThat(disk(store, B).read(1, 0, 16)).isEqualTo(filled(16, 4));
    }
  }

  @Test
  void aStoreThatLacksOneOfItsLogsIsRefused() throws Exception {
    List<Path> logs =
        killAfter(
            store -> disk(store, A).write(0, 0, filled(UNIT, 1)),
            store -> {
              disk(store, A).write(1, 0, filled(UNIT, 2));
              assertThat(disk(store, A).flush()).isEqualTo(IoStatus.OK);
            });
    Files.delete(logs.get(0));
    assertThatThrownBy(() -> open().close())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("Nothing was changed");
  }
}
