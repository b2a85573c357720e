package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.Superblock;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.space.Fullness;
import java.lang.reflect.Field;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stores with more than 64 TiB of slots. On real files, which are sparse. */
@Tag("S11")
@Tag("long")
class HighSlotsTest {

  private static final int BLOCK = BlockMasks.BYTES;
  private static final int LARGEST = 16 << 20;
  private static final long TIB = 1L << 40;
  private static final VolumeId ID = CrashingStore.ID;

  @TempDir Path directory;
  private ExtentStore store;

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @CsvSource({"64,127", "128,255", "1024,256", "16384,256", "16384,1023"})
  void dataBeyondTheFirst64TiBSurviveARestart(int unitKibibytes, long tebibytes) throws Exception {
    int unit = unitKibibytes << 10;
    open();
    skipSlots(unit, tebibytes * TIB / unit);
    disk(unit).write(7, BLOCK, filled(BLOCK, 2));

    store.close();
    open();

    assertThat(store.replica(ID, unit).records().mainExtent(7)).isEqualTo(tebibytes * TIB / unit);
    assertThat(disk(unit).read(7, BLOCK, BLOCK)).isEqualTo(filled(BLOCK, 2));
  }

  @Test
  void theFormatShutsOutOlderReleasesFromTheFirstHighSlotOn() throws Exception {
    open();
    skipSlots(LARGEST, 64 * TIB / LARGEST - 1);
    disk(LARGEST).write(0, 0, filled(BLOCK, 1));
    assertThat(superblock().format()).isEqualTo(1);

    disk(LARGEST).write(1, 0, filled(BLOCK, 2));
    assertThat(superblock().format()).isEqualTo(10);

    store.superblock().require(StoreFeature.WRITE_LOG);
    store.layers().raiseFormat();
    assertThat(superblock().format()).isEqualTo(18);

    store.superblock().release(StoreFeature.WRITE_LOG);
    store.close();
    assertThat(superblock().format()).isEqualTo(11);
  }

  @Test
  void aThinlyWrittenStoreIsAsFullAsItsSlots() throws Exception {
    open();
    long slots = SlotPool.maxSlots(LARGEST);
    skipSlots(LARGEST, slots / 100 * 86);
    assertThat(fullness().share()).isBetween(0.855, 0.865);

    skipSlots(LARGEST, slots - 1);
    disk(LARGEST).write(0, 0, filled(BLOCK, 1));
    assertThat(fullness().freeBytes()).isZero();
    assertThat(store.space().takeSlot(store.pools().of(LARGEST), System.nanoTime())).isEqualTo(-1);
  }

  /** As if other volumes had all slots below this one. Taking billions would cost minutes. */
  private void skipSlots(int unitBytes, long end) throws Exception {
    SlotPool pool = store.replica(ID, unitBytes).slots();
    Field fresh = SlotPool.class.getDeclaredField("fresh");
    fresh.setAccessible(true);
    synchronized (pool) {
      fresh.setLong(pool, end);
    }
  }

  private Fullness fullness() throws Exception {
    StoreUsage usage = store.usage();
    return new Fullness(usage.capacity(), usage.allocated());
  }

  private Superblock superblock() throws Exception {
    return Superblock.read(directory.resolve("store.json"));
  }

  private void open() throws Exception {
    store = ExtentStore.open(directory, StoreOptions.DEFAULT);
  }

  private Disk disk(int unitBytes) throws Exception {
    LineageStore volume = store.replica(ID, unitBytes);
    return new Disk(
        request -> {
          request.setView(View.PLAIN);
          volume.submit(request);
        });
  }
}
