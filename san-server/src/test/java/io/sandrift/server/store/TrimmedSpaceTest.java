package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What hosts trim counts as free, in whatever steps they do it. */
@Tag("S11")
class TrimmedSpaceTest {
  private static final int UNIT = 1 << 20;
  private static final int GRAIN = 64 << 10;
  private static final int UNITS = 4;
  private static final VolumeId ID = new VolumeId(new UUID(1, 1));

  @TempDir Path directory;
  private final VolatileFiles files = new VolatileFiles();
  private ExtentStore store;
  private Disk disk;

  @BeforeEach
  void fill() throws Exception {
    open();
    for (int unit = 0; unit < UNITS; unit++) {
      disk.write(unit, 0, filled(UNIT, 1));
    }
    assertThat(disk.write(UNITS, 0, filled(UNIT, 1))).isEqualTo(IoStatus.NO_SPACE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {4096, GRAIN, UNIT / 2})
  void aUnitThatIsTrimmedInStepsIsFreed(int step) throws Exception {
    for (int at = 0; at < UNIT; at += step) {
      disk.zero(0, at, step);
    }
    assertThat(disk.isAllocated(0)).isFalse();
    assertThat(store.usage().allocated()).isEqualTo((UNITS - 1) * UNIT);
  }

  @ParameterizedTest
  @ValueSource(ints = {4096, UNIT - GRAIN})
  void unitsThatKeepALittleCountAsThatLittleAlsoAfterARestart(int step) throws Exception {
    for (int unit = 0; unit < UNITS; unit++) {
      for (int at = GRAIN; at < UNIT; at += step) {
        disk.zero(unit, at, step);
      }
    }
    store.close();
    open();

    assertThat(store.usage().allocated()).as("with checksums").isEqualTo(UNITS * GRAIN + 4096);
    assertThat(disk.read(1, 0, GRAIN)).isEqualTo(filled(GRAIN, 1));
    assertThat(disk.write(UNITS, 0, filled(UNIT, 2))).isEqualTo(IoStatus.OK);
  }

  @Test
  void trimmedSpaceThatOthersHaveTakenCannotBeWrittenAgain() throws Exception {
    disk.zero(0, 0, UNIT / 2);
    disk.zero(1, 0, UNIT / 2);
    disk.write(UNITS, 0, filled(UNIT, 2));

    assertThat(disk.write(0, 0, filled(GRAIN, 3))).isEqualTo(IoStatus.NO_SPACE);
    assertThat(disk.write(0, UNIT / 2, filled(GRAIN, 3))).as("an overwrite").isEqualTo(IoStatus.OK);
  }

  @Test
  void roundsOfTrimsAndWritesLeaveTheCountRight() throws Exception {
    for (int round = 0; round < 200; round++) {
      disk.zero(0, GRAIN, 3 * GRAIN);
      disk.zero(0, GRAIN, 3 * GRAIN);
      assertThat(disk.write(0, 0, filled(3 * GRAIN, 2))).isEqualTo(IoStatus.OK);
    }
    assertThat(store.usage().allocated()).isEqualTo(UNITS * UNIT - GRAIN);
    store.delete(ID);
    new Disk(store.replica(VolumeId.random(), UNIT)).write(0, 0, filled(UNIT, 1));
    assertThat(store.usage().allocated()).isEqualTo(UNIT);
  }

  @Test
  void aWriteNeedNotWaitUntilFreedSpaceIsReclaimed() throws Exception {
    CompletableFuture<Void> slowDisk = new CompletableFuture<>();
    files.setSyncHook(
        () -> {
          if (Thread.currentThread().getName().contains("reclaim")) {
            slowDisk.join();
          }
        });
    try {
      disk.zero(0, 0, UNIT);
      assertThat(store.usage().free()).isEqualTo(UNIT);
      assertThat(disk.write(UNITS, 0, filled(UNIT, 2))).isEqualTo(IoStatus.OK);
    } finally {
      slowDisk.complete(null);
    }
  }

  private void open() throws StoreException {
    store = ExtentStore.open(directory, new StoreOptions(UNITS * UNIT, 0, 2), files);
    disk = new Disk(store.replica(ID, UNIT));
  }
}
