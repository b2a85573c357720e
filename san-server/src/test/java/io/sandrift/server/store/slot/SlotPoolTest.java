package io.sandrift.server.store.slot;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.file.VolatileFiles;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Slots of 16 MiB, of which a file holds 1024. */
@Tag("S11")
class SlotPoolTest {

  private static final int SLOT = 16 << 20;
  private static final int PER_FILE = 1024;
  private static final int PAGE = VolatileFiles.PAGE;

  @TempDir Path directory;
  private final VolatileFiles files = new VolatileFiles();

  private SlotPool family(int... owned) throws Exception {
    SlotPool family =
        new SlotPool(VolatileFiles.checked(files), VolatileFiles.idleWriteback(), directory, SLOT);
    family.begin(slots(owned));
    return family;
  }

  private static BitSet slots(int... slots) {
    BitSet set = new BitSet();
    for (int slot : slots) {
      set.set(slot);
    }
    return set;
  }

  @Test
  void unusedSlotsAreTakenInOrder() throws Exception {
    SlotPool family = family();
    assertThat(family.take(true)).isZero();
    assertThat(family.take(true)).isEqualTo(1);
    assertThat(family.take(false)).as("without growing").isEqualTo(-1);
  }

  @Test
  void aClosedPoolOpensNoFileAgain() throws Exception {
    SlotPool family = family();
    family.file(0);

    family.close();

    assertThatThrownBy(() -> family.file(0)).hasMessageContaining("its store is closed");
  }

  @Test
  void afterAStartNothingIsTakenThatHasAnOwnerOrMayHoldSomething() throws Exception {
    SlotPool family = family(1, 3);
    assertThat(family.take(false)).isEqualTo(-1);
    assertThat(family.take(true)).isEqualTo(4);
    assertThat(family.freedBytes()).isEqualTo(2L * SLOT);
    assertThat(family.takeFreed()).isEqualTo(slots(0, 2));
  }

  @Test
  @ExpectedFault("has no owner")
  void aCleanSlotThatIsFreedAgainIsNotClearedUnderItsNextOwner() throws Exception {
    SlotPool family = family(0, 1);
    family.free(0);
    family.addClean(family.takeFreed());

    family.free(0);

    assertThat(family.take(false)).isZero();
    assertThat(family.takeFreed()).isNull();
  }

  @Test
  void aFreedSlotIsTakenAgainOnceItIsCleanAndBeforeAnyNewOne() throws Exception {
    SlotPool family = family(0, 1, 2, 3);
    family.free(3);
    family.free(1);
    assertThat(family.take(false)).isEqualTo(-1);
    BitSet freed = family.takeFreed();
    assertThat(freed).isEqualTo(slots(1, 3));
    assertThat(family.freedBytes()).as("while it is cleared").isEqualTo(2L * SLOT);
    assertThat(family.take(false)).isEqualTo(-1);
    family.addClean(freed);
    assertThat(family.freedBytes()).isZero();
    assertThat(family.take(true)).isEqualTo(1);
    assertThat(family.take(true)).isEqualTo(3);
    assertThat(family.take(true)).isEqualTo(4);
  }

  @Test
  void aCleanSlotIsFoundBelowThoseThatWereTakenAndEachIsTakenOnce() throws Exception {
    SlotPool family = family(0, 1, 2);
    family.free(2);
    family.addClean(family.takeFreed());
    assertThat(family.take(false)).isEqualTo(2);
    family.free(0);
    family.addClean(family.takeFreed());
    assertThat(family.take(false)).isZero();
    assertThat(family.take(false)).isEqualTo(-1);
  }

  @Test
  void slotsThatCouldNotBeClearedAreHandedOverAgain() throws Exception {
    SlotPool family = family(0, 1);
    family.free(0);
    BitSet freed = family.takeFreed();
    assertThat(family.takeFreed()).isNull();
    family.putBack(freed);
    assertThat(family.freedBytes()).isEqualTo(SLOT);
    assertThat(family.takeFreed()).isEqualTo(slots(0));
  }

  /** One file's at a time, as each has a sync of its own; and no file stands back for another. */
  @Test
  void freedSlotsAreHandedOverFileByFile() throws Exception {
    SlotPool family = family();
    for (int i = 0; i < 3 * PER_FILE; i++) {
      family.take(true);
    }
    for (int slot : new int[] {0, 1, PER_FILE - 1, PER_FILE, 3 * PER_FILE - 1}) {
      family.free(slot);
    }
    assertThat(family.takeFreed()).isEqualTo(slots(0, 1, PER_FILE - 1));
    family.free(0);
    assertThat(family.takeFreed()).isEqualTo(slots(PER_FILE));
    assertThat(family.takeFreed()).isEqualTo(slots(3 * PER_FILE - 1));
    assertThat(family.takeFreed()).isEqualTo(slots(0));
    assertThat(family.takeFreed()).isNull();
  }

  @Test
  void poolRunsOutOfSlots() throws Exception {
    int last = SlotPool.MAX_FILES * PER_FILE - 1;
    assertThat(family(last - 1).take(true)).isEqualTo(last);
    assertThat(family(last).take(true)).isEqualTo(-1);
  }

  @ParameterizedTest
  @CsvSource({"64,128", "128,256", "256,512", "512,1024", "1024,1024", "16384,1024"})
  void theSlotsOfEachSizeHoldWhatTheManualSays(int kibibytes, long tebibytes) {
    long slots = SlotPool.maxSlots(kibibytes << 10);
    assertThat(slots).isLessThan(Integer.MAX_VALUE);
    assertThat(slots * (kibibytes << 10))
        .isBetween((tebibytes << 40) - FileLayer.FILE_BYTES, tebibytes << 40);
  }

  @Test
  void onlySlotsWithAnOwnerCountAsOwned() throws Exception {
    SlotPool family = family(0, 3);
    double one = 1.0 / SlotPool.maxSlots(SLOT);
    assertThat(family.ownedShare()).isEqualTo(2 * one);
    family.addClean(family.takeFreed());
    assertThat(family.ownedShare()).isEqualTo(2 * one);
    family.take(false);
    assertThat(family.ownedShare()).isEqualTo(3 * one);
  }

  @Test
  void eachSlotHasItsPlaceInItsFile() throws Exception {
    SlotPool family = family();
    family.write(PER_FILE + 2L, 100, ByteBuffer.wrap(filled(10, 1)));
    assertThat(family.fileIndexOf(PER_FILE + 2L)).isEqualTo(1);
    ByteBuffer back = ByteBuffer.allocate(10);
    family.read(PER_FILE + 2L, 100, back);
    assertThat(back.array()).isEqualTo(filled(10, 1));
    ByteBuffer found = ByteBuffer.allocate(12);
    files.open(directory.resolve("extents-16384k-1")).read(found, 2L * SLOT + 99);
    assertThat(found.array()).startsWith(0, 1).endsWith(1, 0);
    assertThat(family.syncAll()).containsEntry("extents-16384k-1", 2L * SLOT + 110);
  }

  @Test
  void longPartsBecomeHolesAndShortOnesAreZeroedWhereTheyAreNotZero() throws Exception {
    SlotPool family = family();
    family.write(0, 0, ByteBuffer.wrap(filled(16 * PAGE, 1)));
    family.zero(0, 0, 8 * PAGE);
    assertThat(files.usedBytes()).isEqualTo(8 * PAGE);
    family.zero(0, 7 * PAGE + 10, 2 * PAGE);
    assertThat(files.usedBytes()).as("the hole before it is left").isEqualTo(8 * PAGE);
    ByteBuffer found = ByteBuffer.allocate(16 * PAGE);
    family.read(0, 0, found);
    assertThat(found.array())
        .startsWith(new byte[9 * PAGE + 10])
        .endsWith(filled(7 * PAGE - 10, 1));
  }

  @Test
  void zerosAreWrittenWithoutHoleSupport() throws Exception {
    files.setHoles(false);
    SlotPool family = family();
    family.write(0, 0, ByteBuffer.wrap(filled(16 * PAGE, 1)));
    assertThat(family.hasHoles()).isFalse();
    family.zero(0, PAGE, 14 * PAGE);
    assertThat(family.punch(0, 0, SLOT)).isFalse();
    ByteBuffer found = ByteBuffer.allocate(16 * PAGE);
    family.read(0, 0, found);
    assertThat(found.array()).startsWith(filled(PAGE, 1)).endsWith(filled(PAGE, 1));
    assertThat(found.slice(PAGE, 14 * PAGE)).isEqualTo(ByteBuffer.allocate(14 * PAGE));
  }

  @Test
  void onlyAllocatedSlotsAreSolid() throws Exception {
    SlotPool family = family();
    family.write(1, PAGE, ByteBuffer.wrap(filled(PAGE, 1)));
    assertThat(family.isSolid(1, PAGE, PAGE)).isTrue();
    assertThat(family.isSolid(1, PAGE, PAGE + 1)).isFalse();
    assertThat(family.isSolid(0, PAGE, PAGE)).isFalse();
    assertThat(family.punch(1, PAGE, PAGE)).isTrue();
    assertThat(family.isSolid(1, PAGE, PAGE)).isFalse();
  }

  @Test
  void filesBehindTheLastSlotWithAnOwnerAreCutOff() throws Exception {
    Path first = directory.resolve("extents-16384k-0");
    Path second = Files.write(directory.resolve("extents-16384k-1"), new byte[100]);
    try (RandomAccessFile file = new RandomAccessFile(first.toFile(), "rw")) {
      file.setLength(SLOT + 100);
    }
    SlotPool family =
        new SlotPool(
            VolatileFiles.checked(new SystemFiles()),
            VolatileFiles.idleWriteback(),
            directory,
            SLOT);
    family.begin(slots(0));
    family.close();
    assertThat(Files.size(first)).isEqualTo(SLOT);
    assertThat(Files.size(second)).isZero();
    family =
        new SlotPool(
            VolatileFiles.checked(new SystemFiles()),
            VolatileFiles.idleWriteback(),
            directory,
            SLOT);
    family.begin(slots());
    family.close();
    assertThat(Files.size(first)).isZero();
  }
}
