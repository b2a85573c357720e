package io.sandrift.server.store.space;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.health.BackgroundThrottle;
import io.sandrift.server.store.health.DiskMeter;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.server.store.index.ExtentIndex;
import io.sandrift.server.store.index.IndexDatabase;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.sync.Syncer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
class SlotReclaimerTest {

  private static final int SLOT = 1 << 20;
  private static final int SLOTS = 40;

  private final List<SlotPool> pools = new ArrayList<>();

  @TempDir Path directory;
  private final VolatileFiles files = new VolatileFiles();
  private final DiskMeter meter = new DiskMeter();
  private final AtomicInteger spaceChecks = new AtomicInteger();
  private volatile int checksUntilFull = Integer.MAX_VALUE;
  private ExtentIndex index;
  private Syncer syncer;
  private SlotReclaimer reclaimer;

  @BeforeEach
  void begin() throws Exception {
    index =
        new ExtentIndex(
            new IndexDatabase(
                directory.resolve("index"), directory.resolve("synced"), files, List.of()));
    index.begin();
    syncer = new Syncer(index, DiskWaits.Wait.UNCOUNTED, () -> {});
    reclaimer =
        new SlotReclaimer(
            syncer,
            new BackgroundThrottle(meter),
            () -> {
              meter.wrote(1); // hosts keep the disk busy
              return spaceChecks.incrementAndGet() < checksUntilFull;
            });
    reclaimer.start();
  }

  @AfterEach
  void end() {
    reclaimer.close();
    index.close();
  }

  /** A pool whose slots are all in use, with data in each page. */
  private SlotPool used(int slotBytes, int slots) throws Exception {
    SlotPool family =
        new SlotPool(
            VolatileFiles.checked(files), VolatileFiles.idleWriteback(), directory, slotBytes);
    BitSet owned = new BitSet();
    owned.set(0, slots);
    family.begin(owned);
    for (int slot = 0; slot < slots; slot++) {
      family.write(slot, 0, ByteBuffer.wrap(filled(slotBytes, 1)));
    }
    add(family);
    return family;
  }

  private void add(SlotPool pool) {
    pools.add(pool);
    reclaimer.add(pool);
  }

  /** How many bytes of slots are not fit for use yet. */
  private long waitingBytes() {
    return pools.stream().mapToLong(SlotPool::freedBytes).sum();
  }

  private void awaitCleared() {
    await().atMost(Duration.ofSeconds(10)).until(() -> waitingBytes() == 0);
  }

  @Test
  void onlyFreedSlotsAreCleared() throws Exception {
    SlotPool family = used(SLOT, SLOTS);
    for (int slot = 0; slot < SLOTS; slot++) {
      if (slot != 3 && slot != 30) {
        family.free(slot);
      }
    }
    reclaimer.wake();
    awaitCleared();
    assertThat(files.usedBytes()).isEqualTo(2 * SLOT);
    assertThat(family.isSolid(3, 0, SLOT)).isTrue();
    assertThat(family.isSolid(30, 0, SLOT)).isTrue();
    for (int slot = 0; slot < SLOTS; slot++) {
      if (slot != 3 && slot != 30) {
        assertThat(family.take(false)).isEqualTo(slot);
      }
    }
    assertThat(family.take(false)).isEqualTo(-1);
  }

  @Test
  void aBusyDiskClearsTheSlotsOfAMergeAtItsEnd() throws Exception {
    meter.wrote(1);

    // The thread must not see the pool before the merge, or it could be clearing it already.
    reclaimer.duringMerge(
        () -> {
          freeTheOnlySlot();
          await().atMost(Duration.ofSeconds(10)).until(() -> spaceChecks.get() >= 3);
          assertThat(waitingBytes()).isEqualTo(SLOT);
          return true;
        });

    awaitCleared();
  }

  @Test
  void aDiskThatFillsUpDoesNotWaitForTheEndOfAMerge() throws Exception {
    meter.wrote(1);
    checksUntilFull = 3;

    awaitClearedDuringMerge();
  }

  @Test
  void anIdleDiskDoesNotWaitForTheEndOfAMerge() throws Exception {
    awaitClearedDuringMerge();
  }

  private void awaitClearedDuringMerge() {
    reclaimer.duringMerge(
        () -> {
          freeTheOnlySlot();
          awaitCleared();
          return true;
        });
  }

  private void freeTheOnlySlot() {
    assertThatCode(() -> used(SLOT, 1).free(0)).doesNotThrowAnyException();
    reclaimer.wake();
  }

  @Test
  void slotsAreZeroedInRoundsWithoutHoleSupport() throws Exception {
    files.setHoles(false);
    SlotPool family = used(SLOT, SLOTS);
    for (int slot = 0; slot < SLOTS; slot++) {
      family.free(slot);
    }
    reclaimer.wake();
    awaitCleared();
    ByteBuffer found = ByteBuffer.allocate(SLOT);
    for (int slot = 0; slot < SLOTS; slot++) {
      family.read(slot, 0, found.clear());
      assertThat(found.flip()).isEqualTo(ByteBuffer.allocate(SLOT));
    }
  }

  @Test
  void slotsOfAllSizesAreLookedAfter() throws Exception {
    SlotPool small = used(64 * 1024, 2);
    SlotPool large = used(16 * SLOT, 1);
    small.free(1);
    large.free(0);
    reclaimer.wake();
    awaitCleared();
    assertThat(files.usedBytes()).isEqualTo(64 * 1024);
  }

  @Test
  @Tag("gate")
  void aFileThatCanNotBeClearedKeepsNoOthersWaiting() throws Exception {
    SlotPool broken =
        new SlotPool(
            VolatileFiles.checked(new Lost()), VolatileFiles.idleWriteback(), directory, SLOT);
    broken.free(0);
    add(broken);
    used(SLOT / 2, 1).free(0);
    reclaimer.wake();
    await().atMost(Duration.ofSeconds(10)).until(() -> waitingBytes() == SLOT);
  }

  /** A disk that is there no more. */
  private static final class Lost implements FileLayer {
    @Override
    public ExtentFile open(Path path) throws IOException {
      throw new IOException("Input/output error");
    }

    @Override
    public long length(Path path) {
      return -1;
    }

    @Override
    public long usableBytes(Path path) {
      return 0;
    }
  }

  @Test
  @ExpectedFault("as meant")
  void unexpectedErrorDoesNotStopTheReclaimer() throws Exception {
    SlotPool family = used(SLOT, 1);
    AtomicInteger failures = new AtomicInteger();
    files.setSyncHook(
        () -> {
          if (failures.getAndIncrement() == 0) {
            throw new LinkageError("as meant");
          }
        });
    family.free(0);
    reclaimer.wake();
    awaitCleared();
    assertThat(failures).hasValue(2);
  }

  /** After a failed sync, the disk's contents are unknown. */
  @Test
  void onceASyncHasFailedNothingIsGivenOutAgain() throws Exception {
    SlotPool family = used(SLOT, 2);
    files.setSyncFails(true);
    family.free(0);
    reclaimer.wake();
    await().atMost(Duration.ofSeconds(10)).until(syncer::isFailed);
    files.setSyncFails(false);
    family.free(1);
    reclaimer.wake();
    reclaimer.close();
    assertThat(family.take(false)).isEqualTo(-1);
    assertThat(waitingBytes()).isEqualTo(2 * SLOT);
  }
}
