package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One flipped bit, or a lost file: the start is refused, and nothing is changed by it. */
@Tag("S11")
class IndexDamageTest {

  private static final int UNIT = 4096;
  private static final int LENGTH_RECORD_BYTES = 43;
  private static final VolumeId A = VolumeId.parse("00000000-0000-0000-0000-00000000000a");
  private static final VolumeId B = VolumeId.parse("00000000-0000-0000-0000-00000000000b");

  @TempDir Path temporary;

  @Test
  @Tag("gate")
  void oneFlippedBitInAnyBlockOfTheIndexIsRefused() throws Exception {
    Path directory = temporary.resolve("store");
    int units = 3000;
    try (ExtentStore store = open(directory)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      for (int unit = 0; unit < units; unit++) {
        disk.write(7L * unit, 0, filled(16, unit));
      }
      new Disk(store.replica(B, UNIT)).write(0, 0, filled(UNIT, 9));
    }
    open(directory).close(); // the log's entries are in a table from now on
    Path table = StoppedStore.largest(directory.resolve("index"), ".sst");
    long length = Files.size(table);
    assertThat(length).as("a table of many blocks of 4 KiB").isGreaterThan(7 * 4096);

    Map<String, Integer> sound = StoppedStore.content(directory);
    for (long position = 100; position < length; position += 2003) {
      StoppedStore.flip(table, position);
      Map<String, Integer> damaged = StoppedStore.content(directory);
      assertThatThrownBy(() -> open(directory).close())
          .as("bit flipped in byte %d of %d", position, length)
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("Nothing was changed")
          .hasMessageContaining("backup");
      assertThat(StoppedStore.content(directory)).isEqualTo(damaged);
      StoppedStore.flip(table, position);
    }
    assertThat(StoppedStore.content(directory)).isEqualTo(sound);
    try (ExtentStore store = open(directory)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      for (int unit = 0; unit < units; unit++) {
        assertThat(disk.read(7L * unit, 0, 16)).isEqualTo(filled(16, unit));
      }
    }
  }

  @Test
  @Tag("gate")
  void oneFlippedBitInTheLogBeforeTheLastFlushIsRefused() throws Exception {
    Path directory = flushedAndKilled();
    Path log = StoppedStore.largest(directory.resolve("index"), ".log");
    // The file's length is noted after its sync, so it may follow the log's.
    long synced = Files.size(log) - LENGTH_RECORD_BYTES;
    for (long position = 0; position < synced; position += position < 50 ? 1 : 59) {
      StoppedStore.flip(log, position);
      Map<String, Integer> damaged = StoppedStore.content(directory);
      assertThatThrownBy(() -> open(directory).close())
          .as("bit flipped in byte %d of the log", position)
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("Nothing was changed");
      assertThat(StoppedStore.content(directory)).isEqualTo(damaged);
      StoppedStore.flip(log, position);
    }
    try (ExtentStore store = open(directory)) {
      assertThat(new Disk(store.replica(A, UNIT)).read(9, 0, UNIT)).isEqualTo(filled(UNIT, 9));
    }
  }

  /** A power cut may leave any of the pages that were never synced. */
  @Test
  void aTornPageBehindTheLastFlushIsNoDamage() throws Exception {
    Path directory = temporary.resolve("running");
    Path killed = temporary.resolve("killed");
    long synced;
    try (ExtentStore store = open(directory)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      disk.write(0, 0, filled(UNIT, 1));
      assertThat(disk.flush()).isEqualTo(IoStatus.OK);
      synced = Files.size(StoppedStore.largest(directory.resolve("index"), ".log"));
      for (int unit = 1; unit < 300; unit++) {
        disk.write(unit, 0, filled(UNIT, 1));
      }
      StoppedStore.copy(directory, killed);
    }
    Path log = StoppedStore.largest(killed.resolve("index"), ".log");
    try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
      assertThat(file.size()).isGreaterThan(synced + 2 * 4096);
      file.write(java.nio.ByteBuffer.allocate(4096), synced + 2000);
    }
    try (ExtentStore store = open(killed)) {
      assertThat(new Disk(store.replica(A, UNIT)).read(0, 0, UNIT)).isEqualTo(filled(UNIT, 1));
    }
  }

  @Test
  void anExtentFileThatIsShorterThanAtItsLastFlushIsRefusedAfterAKill() throws Exception {
    Path directory = flushedAndKilled();
    Path extents = directory.resolve("extents-4k-0");
    try (FileChannel file = FileChannel.open(extents, StandardOpenOption.WRITE)) {
      file.truncate(file.size() - 1);
    }
    Map<String, Integer> damaged = StoppedStore.content(directory);
    assertThatThrownBy(() -> open(directory).close())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(extents + " is shorter");
    Files.delete(extents);
    assertThatThrownBy(() -> open(directory).close())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(extents + " is missing");
    damaged.remove("extents-4k-0");
    assertThat(StoppedStore.content(directory)).isEqualTo(damaged);
  }

  /** The start itself cuts files off, and a kill may follow at once. */
  @Test
  void anExtentFileThatIsMissingIsRefusedAfterAStartWithoutAFlushToo() throws Exception {
    Path directory = flushedAndKilled();
    Path again = temporary.resolve("again");
    try (ExtentStore store = open(directory)) {
      assertThat(store.isHealthy()).isTrue();
      StoppedStore.copy(directory, again);
    }
    open(again).close();
    Files.delete(again.resolve("extents-4k-0"));
    assertThatThrownBy(() -> open(again).close()).hasMessageContaining("is missing");
  }

  /** What was never flushed may be missing after a power cut. */
  @Test
  void anExtentFileThatWasNeverFlushedMayBeMissing() throws Exception {
    Path directory = temporary.resolve("running");
    Path killed = temporary.resolve("killed");
    try (ExtentStore store = open(directory)) {
      new Disk(store.replica(A, UNIT)).write(0, 0, filled(UNIT, 1));
      StoppedStore.copy(directory, killed);
    }
    Files.delete(killed.resolve("extents-4k-0"));
    try (ExtentStore store = open(killed)) {
      assertThat(new Disk(store.replica(A, UNIT)).read(0, 0, UNIT)).isEqualTo(new byte[UNIT]);
    }
  }

  /** The last volume with units of a size is gone, and its file isn't. */
  @Test
  void aFileWhoseVolumesAreGoneShowsNothingToTheNextOne() throws Exception {
    Path directory = temporary.resolve("store");
    try (ExtentStore store = open(directory)) {
      new Disk(store.replica(A, UNIT)).write(0, 0, filled(UNIT, 1));
      store.delete(A);
    }
    Files.write(
        directory.resolve("extents-4k-0"), filled(UNIT, 1)); // as if killed before it was cleared
    try (ExtentStore store = open(directory)) {
      Disk disk = new Disk(store.replica(B, UNIT));
      disk.write(0, 0, filled(16, 2));
      assertThat(disk.read(0, 16, UNIT - 16)).isEqualTo(new byte[UNIT - 16]);
    }
  }

  @Test
  void aStoreWithoutItsSuperblockIsRefused() throws Exception {
    Path directory = flushedAndKilled();
    Files.delete(directory.resolve("store.json"));
    Map<String, Integer> damaged = StoppedStore.content(directory);
    assertThatThrownBy(() -> open(directory).close())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("store.json is missing");
    assertThat(StoppedStore.content(directory)).isEqualTo(damaged);
  }

  @Test
  void aFirstStartThatWasEndedEarlyIsBegunAnew() throws Exception {
    Path directory = temporary.resolve("store");
    open(directory).close();
    Files.delete(directory.resolve("store.json"));
    try (ExtentStore store = open(directory)) {
      assertThat(new Disk(store.replica(A, UNIT)).write(0, 0, filled(16, 1)))
          .isEqualTo(IoStatus.OK);
    }
  }

  @Test
  void aStoreThatIsMadeWhereAnotherWasRemovedInPartIsSound() throws Exception {
    Path directory = flushedAndKilled();
    try (Stream<Path> files = Files.walk(directory)) {
      files
          .sorted(Comparator.reverseOrder())
          .filter(file -> !file.endsWith("synced"))
          .forEach(file -> file.toFile().delete());
    }
    open(directory).close();
    open(directory).close();
  }

  /** Ten units, flushed one by one, and the process killed. */
  private Path flushedAndKilled() throws Exception {
    Path directory = temporary.resolve("running");
    Path killed = temporary.resolve("killed");
    try (ExtentStore store = open(directory)) {
      Disk disk = new Disk(store.replica(A, UNIT));
      for (int unit = 0; unit < 10; unit++) {
        disk.write(unit, 0, filled(UNIT, unit));
        assertThat(disk.flush()).isEqualTo(IoStatus.OK);
      }
      StoppedStore.copy(directory, killed);
    }
    return killed;
  }

  private static ExtentStore open(Path directory) throws StoreException {
    return ExtentStore.open(directory, StoreOptions.DEFAULT);
  }
}
