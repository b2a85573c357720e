package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeded;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Power cuts and killed processes at random moments. A power cut takes from the extent files, and
 * from RocksDB's, what was not synced, but for random pages; {@link SyncedFiles} has seen what was.
 */
@Tag("S11")
class PowerCutTest {

  private static final int UNIT = 64 * 1024;
  private static final int BLOCK = 4096;
  private static final int UNITS = 6;

  private final VolatileFiles volatileFiles = new VolatileFiles();

  @TempDir Path temporary;

  /** What a block may hold: the version of the last flush, or any that was written later. */
  private static final class History {
    int flushed;
    int latest;
  }

  @Seeded(40)
  void everyFlushedWriteIsThereAndNothingOfAnotherVolumeShows(long seed) throws Exception {
    // Neighbouring seeds would begin with nearly the same numbers.
    Random random = new Random(new Random(seed).nextLong());
    VolatileFiles files = new VolatileFiles();
    files.setHoles(seed % 2 == 0); // or else freed space is zeroed
    Path directory = temporary.resolve("store");
    Map<Integer, History> history = new HashMap<>();
    VolumeId kept = new VolumeId(new UUID(1, 1));
    int strangers = 0;
    boolean isPowerCut = true;

    for (int life = 0; life < 3; life++) {
      SyncedFiles index = new SyncedFiles();
      ExtentStore store =
          new StoreOpener(directory, StoreOptions.DEFAULT, files, List.of(index)).open();
      Disk disk = new Disk(store.replica(kept, UNIT));
      verify(disk, history, isPowerCut);
      assertThatNewExtentsAreZero(store, new VolumeId(new UUID(3, life)));
      for (int step = 0; step < 60; step++) {
        int what = random.nextInt(10);
        if (what < 6) {
          int block = random.nextInt(UNITS * UNIT / BLOCK);
          History of = history.computeIfAbsent(block, missing -> new History());
          of.latest++;
          assertThat(disk.write(unit(block), offset(block), versioned(block, of.latest)))
              .isEqualTo(IoStatus.OK);
        } else if (what < 8) {
          assertThat(disk.flush()).isEqualTo(IoStatus.OK);
          history.values().forEach(of -> of.flushed = of.latest);
        } else {
          // Another volume fills extents with its bytes and is deleted, so its slots are reused.
          VolumeId stranger = new VolumeId(new UUID(2, ++strangers));
          Disk other = new Disk(store.replica(stranger, UNIT));
          for (int unit = 0; unit < 3; unit++) {
            other.write(unit, 0, filled(UNIT, 0xee));
          }
          if (random.nextBoolean()) {
            other.flush();
          }
          store.delete(stranger);
        }
      }
      isPowerCut = random.nextInt(3) > 0;
      Path next = temporary.resolve("store-" + life);
      files.freeze();
      Map<String, Long> synced = index.lengths();
      StoppedStore.copy(directory, next);
      store.close();
      files.thaw(directory, next);
      if (isPowerCut) {
        SyncedFiles.cutPower(next.resolve("index"), synced, random);
        files.cutPower(random);
      }
      directory = next;
    }
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      verify(new Disk(store.replica(kept, UNIT)), history, isPowerCut);
    }
  }

  /** Nothing else syncs the index here. */
  @Test
  void aNewExtentThatWasFlushedIsThereAfterAPowerCutThatTakesAllElse() throws Exception {
    Path first = temporary.resolve("first");
    try (Life life = new Life(first)) {
      life.disk.write(0, 0, filled(BLOCK, 7));
      assertThat(life.disk.flush()).isEqualTo(IoStatus.OK);
      life.end(temporary.resolve("second"), true);
    }
    assertThatBlockIsKept(temporary.resolve("second"));
  }

  /** The page cache outlives the process, so what it holds is still owed to the disk. */
  @Test
  void writesOfAKilledProcessAreMadeDurableByTheNextFlush() throws Exception {
    try (Life killed = new Life(temporary.resolve("first"))) {
      killed.disk.write(0, 0, filled(BLOCK, 7));
      killed.end(temporary.resolve("second"), false);
    }
    try (Life next = new Life(temporary.resolve("second"))) {
      assertThat(next.disk.flush()).isEqualTo(IoStatus.OK);
      next.end(temporary.resolve("third"), true);
    }
    assertThatBlockIsKept(temporary.resolve("third"));
  }

  private void assertThatBlockIsKept(Path directory) throws Exception {
    try (Life last = new Life(directory)) {
      assertThat(last.disk.read(0, 0, BLOCK)).isEqualTo(filled(BLOCK, 7));
    }
  }

  /** A store that ends by a kill, or with the power, and then loses all that it can lose. */
  private final class Life implements AutoCloseable {
    private final SyncedFiles index = new SyncedFiles();
    private final Path directory;
    private final ExtentStore store;
    private final Disk disk;

    Life(Path directory) throws Exception {
      this.directory = directory;
      this.store =
          new StoreOpener(directory, StoreOptions.DEFAULT, volatileFiles, List.of(index)).open();
      this.disk = new Disk(store.replica(new VolumeId(new UUID(1, 1)), UNIT));
    }

    void end(Path next, boolean isPowerCut) throws Exception {
      volatileFiles.freeze();
      Map<String, Long> synced = index.lengths();
      StoppedStore.copy(directory, next);
      store.close();
      volatileFiles.thaw(directory, next);
      if (isPowerCut) {
        SyncedFiles.cutPower(next.resolve("index"), synced, new Unlucky());
        volatileFiles.cutPower(new Unlucky());
      }
    }

    @Override
    public void close() {
      store.close();
    }
  }

  /** Keeps nothing that can be lost. */
  private static final class Unlucky extends Random {
    private static final long serialVersionUID = 1;

    @Override
    public double nextDouble() {
      return 0;
    }

    @Override
    public boolean nextBoolean() {
      return false;
    }
  }

  /**
   * @param isPowerCut whether what is found is durable, and not in the page cache only
   */
  private static void verify(Disk disk, Map<Integer, History> history, boolean isPowerCut)
      throws Exception {
    for (int block = 0; block < UNITS * UNIT / BLOCK; block++) {
      byte[] found = disk.read(unit(block), offset(block), BLOCK);
      History of = history.getOrDefault(block, new History());
      int version = found[0] & 0xff | (found[1] & 0xff) << 8;
      assertThat(version)
          .as("block %d", block)
          .isBetween(isPowerCut ? of.flushed : of.latest, of.latest);
      assertThat(found)
          .as("block %d", block)
          .isEqualTo(version == 0 ? new byte[BLOCK] : versioned(block, version));
      if (isPowerCut) {
        of.latest = version;
        of.flushed = version;
      }
    }
  }

  /** In any slots that a new volume gets, all unwritten bytes must be zeros. */
  private static void assertThatNewExtentsAreZero(ExtentStore store, VolumeId fresh)
      throws Exception {
    Disk disk = new Disk(store.replica(fresh, UNIT));
    for (int unit = 0; unit < 8; unit++) {
      disk.write(unit, 0, filled(BLOCK, 1));
      assertThat(disk.read(unit, BLOCK, UNIT - BLOCK)).isEqualTo(new byte[UNIT - BLOCK]);
    }
    store.delete(fresh);
  }

  private static int unit(int block) {
    return block / (UNIT / BLOCK);
  }

  private static int offset(int block) {
    return block % (UNIT / BLOCK) * BLOCK;
  }

  private static byte[] versioned(int block, int version) {
    byte[] bytes = new byte[BLOCK];
    Arrays.fill(bytes, (byte) (block + 1));
    bytes[0] = (byte) version;
    bytes[1] = (byte) (version >> 8);
    return bytes;
  }
}
