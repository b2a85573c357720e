package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Space that volumes free, and behaviour on a full disk. */
@Tag("S11")
@Tag("gate")
class FreedSpaceTest {

  private static final int UNIT = 1024 * 1024;
  private static final VolumeId A = VolumeId.parse("00000000-0000-0000-0000-00000000000a");
  private static final VolumeId B = VolumeId.parse("00000000-0000-0000-0000-00000000000b");

  /** The kernel has written nothing back by itself. */
  private static final Random NOTHING_MORE =
      new Random() {
        private static final long serialVersionUID = 1;

        @Override
        public boolean nextBoolean() {
          return false;
        }
      };

  @TempDir Path directory;
  private final VolatileFiles files = new VolatileFiles();

  @Test
  void aDeletedVolumeGivesItsSpaceBackToTheFileSystem() throws Exception {
    try (ExtentStore store = open()) {
      disk(store, A).write(0, 0, filled(UNIT, 1));
      disk(store, B).write(0, 0, filled(UNIT, 1));
      store.delete(A);
      awaitReclaimed(store);
      assertThat(files.usedBytes()).isEqualTo(UNIT);
    }
  }

  @Test
  void partsOfAnExtentThatAreZeroedGiveTheirSpaceBack() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(UNIT, 1));
      assertThat(disk.zero(0, 4096, UNIT / 2)).isEqualTo(IoStatus.OK);
      assertThat(files.usedBytes()).isEqualTo(UNIT / 2);
      assertThat(disk.read(0, 4096, UNIT / 2)).isEqualTo(new byte[UNIT / 2]);
      assertThat(disk.read(0, 0, 4096)).isEqualTo(filled(4096, 1));
    }
  }

  /** A few blocks in each extent, as a file system spreads them. */
  @ParameterizedTest(name = "with holes: {0}")
  @ValueSource(booleans = {true, false})
  void deletingAThinVolumeTakesNoSpace(boolean hasHoles) throws Exception {
    files.setHoles(hasHoles);
    try (ExtentStore store = open()) {
      for (int unit = 0; unit < 16; unit++) {
        disk(store, A).write(unit, 8192, filled(4096, 1));
      }
      disk(store, A).zero(0, 0, 4096);
      store.delete(A);
      awaitReclaimed(store);
      assertThat(files.usedBytes()).isLessThanOrEqualTo(16 * 4096);
    }
  }

  @ParameterizedTest(name = "with holes: {0}")
  @ValueSource(booleans = {true, false})
  void aStartWritesNothingOverWhatIsFree(boolean hasHoles) throws Exception {
    files.setHoles(hasHoles);
    try (ExtentStore store = open()) {
      for (int unit = 0; unit < 8; unit++) {
        disk(store, A).write(unit, 0, filled(UNIT, 1));
      }
      disk(store, B).write(0, 0, filled(4096, 1));
      store.delete(A);
      awaitReclaimed(store);
      files.setSyncFails(true); // so that it ends as if killed
    }
    files.setSyncFails(false);
    long before = files.writtenBytes();
    try (ExtentStore store = open()) {
      awaitReclaimed(store);
    }
    assertThat(files.writtenBytes()).isEqualTo(before);
  }

  @ParameterizedTest(name = "with holes: {0}")
  @ValueSource(booleans = {true, false})
  void unclearedSlotsAreClearedAfterTheNextStart(boolean hasHoles) throws Exception {
    files.setHoles(hasHoles);
    try (ExtentStore store = open()) {
      disk(store, A).write(0, 0, filled(UNIT, 0xaa));
      disk(store, B).write(0, 0, filled(4096, 1));
      deleteWithoutClearing(store);
    }
    try (ExtentStore store = open()) {
      awaitReclaimed(store);
      Disk other = disk(store, B);
      other.write(1, 0, filled(512, 1));
      assertThat(other.read(1, 512, UNIT - 512)).isEqualTo(new byte[UNIT - 512]);
      assertThat(files.usedBytes()).isEqualTo(hasHoles ? 2 * 4096 : UNIT + 4096);
    }
  }

  /** Deletes A, and ends before anything of that is on the disk but in the index. */
  private void deleteWithoutClearing(ExtentStore store) throws Exception {
    assertThat(disk(store, A).flush()).isEqualTo(IoStatus.OK);
    files.setSyncFails(true);
    store.delete(A);
    await().atMost(Duration.ofSeconds(20)).until(() -> !store.isHealthy());
    store.close();
    files.setSyncFails(false);
    files.cutPower(NOTHING_MORE);
  }

  /** Once a slot may be given out, no power cut brings its old bytes back. */
  @ParameterizedTest(name = "with holes: {0}")
  @ValueSource(booleans = {true, false})
  void clearedSlotsStayClearedAfterAPowerCut(boolean hasHoles) throws Exception {
    files.setHoles(hasHoles);
    try (ExtentStore store = open()) {
      disk(store, A).write(0, 0, filled(UNIT, 0xaa));
      disk(store, A).flush();
      store.delete(A);
      awaitReclaimed(store);
      files.cutPower(NOTHING_MORE);
      assertThat(slot(0)).isEqualTo(new byte[UNIT]);
    }
  }

  @ParameterizedTest(name = "{0} bytes")
  @ValueSource(ints = {4096, UNIT / 2})
  void zeroedAndFlushedRangesStayZeroAfterAPowerCut(int length) throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(UNIT, 0xaa));
      disk.flush();
      disk.zero(0, 0, length);
      assertThat(disk.flush()).isEqualTo(IoStatus.OK);
      files.cutPower(NOTHING_MORE);
      assertThat(disk.read(0, 0, length)).isEqualTo(new byte[length]);
    }
  }

  /** The space that startup truncates after the last extent is soon written again. */
  @Test
  void truncatedFilesStayTruncatedAfterAPowerCut() throws Exception {
    try (ExtentStore store = open()) {
      disk(store, B).write(0, 0, filled(4096, 1));
      disk(store, A).write(0, 0, filled(UNIT, 0xaa));
      deleteWithoutClearing(store);
    }
    // The failed sync has made the slot suspect, and such a slot is tested, not truncated.
    try (ExtentFile suspects = files.open(directory.resolve("suspect-1024k"))) {
      suspects.truncate(0);
    }
    assertThat(slot(1)).isEqualTo(filled(UNIT, 0xaa));
    try (ExtentStore store = open()) {
      files.cutPower(NOTHING_MORE);
      assertThat(slot(1)).isEqualTo(new byte[UNIT]);
      assertThat(disk(store, B).read(0, 0, 4096)).isEqualTo(filled(4096, 1));
    }
  }

  private byte[] slot(int slot) throws Exception {
    ByteBuffer found = ByteBuffer.allocate(UNIT);
    try (ExtentFile file = files.open(directory.resolve("extents-1024k-0"))) {
      file.read(found, (long) slot * UNIT);
    }
    return found.array();
  }

  @Test
  void theReserveHoldsForHolesOfExtentsThatExist() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(4096, 1));
      files.setUsableBytes(StoreOptions.DEFAULT.reserveBytes());
      await().atMost(Duration.ofSeconds(20)).until(() -> !store.hasFreeSpace());
      assertThat(disk.write(0, 4096, filled(8192, 2))).isEqualTo(IoStatus.NO_SPACE);
      assertThat(disk.write(1, 0, filled(4096, 2))).isEqualTo(IoStatus.NO_SPACE);
    }
  }

  @Test
  void fullDiskAllowsReadsOverwritesAndFreeing() throws Exception {
    try (ExtentStore store = open()) {
      Disk disk = disk(store, A);
      disk.write(0, 0, filled(8192, 1));
      disk.write(1, 0, filled(UNIT, 1));
      files.setUsableBytes(StoreOptions.DEFAULT.reserveBytes());
      await().atMost(Duration.ofSeconds(20)).until(() -> !store.hasFreeSpace());
      assertThat(disk.write(0, 0, filled(8192, 2))).isEqualTo(IoStatus.OK);
      assertThat(disk.read(0, 0, 8192)).isEqualTo(filled(8192, 2));
      assertThat(disk.flush()).isEqualTo(IoStatus.OK);
      assertThat(disk.zero(1, 0, UNIT)).isEqualTo(IoStatus.OK);
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> disk.write(2, 0, filled(4096, 2)) == IoStatus.OK);
      assertThat(store.hasFreeSpace()).isTrue();
    }
  }

  /** Without holes, the store can't tell which writes take space, and most don't. */
  @Test
  void aFullDiskWithoutHolesIsWrittenOverThoughNothingWasEverFreed() throws Exception {
    files.setHoles(false);
    try (ExtentStore store = open()) {
      disk(store, A).write(0, 0, filled(4096, 1));
      files.setUsableBytes(StoreOptions.DEFAULT.reserveBytes());
      await().atMost(Duration.ofSeconds(20)).until(() -> !store.hasFreeSpace());
      assertThat(disk(store, A).write(0, 0, filled(4096, 2))).isEqualTo(IoStatus.OK);
    }
  }

  /** Without holes, the space of deleted volumes can only be reused in place. */
  @Test
  void aFullDiskWithoutHolesTakesWritesWhereSomethingWasDeleted() throws Exception {
    files.setHoles(false);
    try (ExtentStore store = open()) {
      disk(store, A).write(0, 0, filled(UNIT, 1));
      store.delete(A);
      awaitReclaimed(store);
      files.setUsableBytes(StoreOptions.DEFAULT.reserveBytes());
      await().atMost(Duration.ofSeconds(20)).until(() -> !store.hasFreeSpace());
      assertThat(disk(store, B).write(0, 0, filled(4096, 2))).isEqualTo(IoStatus.OK);
      assertThat(disk(store, B).write(1, 0, filled(4096, 2))).isEqualTo(IoStatus.NO_SPACE);
      files.setUsableBytes(StoreOptions.DEFAULT.reserveBytes() / 2);
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> disk(store, B).write(0, 0, filled(4096, 3)) == IoStatus.NO_SPACE);
    }
  }

  private ExtentStore open() throws StoreException {
    return ExtentStore.open(directory, StoreOptions.DEFAULT, files);
  }

  private static Disk disk(ExtentStore store, VolumeId id) throws StoreException {
    return new Disk(store.replica(id, UNIT));
  }

  private static void awaitReclaimed(ExtentStore store) {
    await().atMost(Duration.ofSeconds(20)).until(() -> store.usage().reclaiming() == 0);
  }
}
