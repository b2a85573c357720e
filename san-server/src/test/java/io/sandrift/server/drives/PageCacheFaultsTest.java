package io.sandrift.server.drives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.drives.Host.Command;
import io.sandrift.server.drives.Host.Kind;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.store.CopiedStore;
import io.sandrift.server.store.InterceptedFiles;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One disk on a {@link Drive}, in each case where the page cache or a sync doesn't tell the truth
 * about the drive. The {@link Host} checks every read.
 */
@Tag("S12")
class PageCacheFaultsTest {

  private static final int BLOCK = DriveFile.PAGE / ExpectedData.SECTOR;
  private static final String EXTENTS = "extents-256k-0";
  private static final VolumeId ID = VolumeId.random();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Random random = new Random(1);
  private final Drive drive = new Drive("disk", new Object(), random, true, (fault, at) -> {});
  private final Host host = new Host(new ScenarioLog(), () -> ExpectedData.Excuse.NONE);

  @TempDir Path directory;
  private int runs;
  private CopiedStore files;
  private FileLayer mount;
  private Disk disk;
  private LineageStore volume;

  @BeforeEach
  void fill() throws Exception {
    start();
    write(0, Host.UNIT / ExpectedData.SECTOR, true);
    disk.close();
    end(Fault.POWER_CUT);
    start();
  }

  @AfterEach
  void close() {
    disk.close();
  }

  @Test
  void aBadSectorCostsAHostOnlyItsOwnBlock() {
    drive.change(EXTENTS, file -> file.makeUnreadable(5));

    assertThat(host.unreadableBlocks()).isOne();
  }

  @Test
  void aScrubFindsOnlyTheBlockOfABadSector() {
    drive.change(EXTENTS, file -> file.makeUnreadable(5));

    scrub();

    assertThat(disk.store().damage().blocks()).isOne();
  }

  @Test
  void aCopyTakesTheNeighboursOfABadSectorAlong() {
    drive.change(EXTENTS, file -> file.makeUnreadable(5));

    readFirstGrain(ReadSource.CACHE);

    assertThat(disk.store().damage().blocks()).isOne();
  }

  @Test
  void aScrubLeavesTheCacheAlone() {
    scrub();

    drive.change(EXTENTS, file -> assertThat(file.needsDrive(5)).isTrue());
  }

  @Test
  void aScrubRepairsADroppedWriteFromTheCache() {
    dropAWrite();

    scrub();
    drive.forgetWriteErrors();

    assertThat(disk.store().damage().foundBlocks()).isOne();
    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void theCheckBeforeACopyIsErasedLooksBeneathTheCache() {
    dropAWrite();

    readFirstGrain(ReadSource.DISK);

    assertThat(disk.store().damage().foundBlocks()).isOne();
  }

  @Test
  void aDroppedWriteOfABlockWithItsOwnCrcFailsTheRead() {
    dropAWrite();

    drive.forgetWriteErrors();

    assertThat(host.unreadableBlocks()).isOne();
  }

  @Test
  void aFailedWritebackThatAScrubMeetsIsAFailedSyncAndNoDamage() {
    write(0, 32 * BLOCK, false);
    drive.failWriteback(EXTENTS::equals);

    disk.store().scrubber().start(Duration.ZERO, 1L << 40);
    disk.store().scrubber().begin(0);

    await().atMost(TIMEOUT).until(() -> !disk.store().isHealthy());
    assertThat(disk.store().damage().blocks()).isZero();
  }

  @Test
  void aDurableWriteOutlastsAFailedWritebackThatNobodyIsToldOf() throws Exception {
    openLog();
    write(BLOCK, BLOCK, true);
    drive.failWriteback(name -> name.matches("(extents|sums).*"));

    kill();
    drive.forgetWriteErrors();
    start();

    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aKillKeepsACachedWriteOverAPartOfALoggedOne() throws Exception {
    openLog();
    write(0, 4 * BLOCK, true);
    write(BLOCK + 1, BLOCK, false);

    kill();
    start();

    assertThat(disk.store().run().hasUnreportedLoss()).isFalse();
    assertThat(host.flush()).isTrue();
    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aKillRepeatsNoRetiredWriteIfTheDriveDroppedOneCopyOfTheLogsHeader() throws Exception {
    openLog();
    write(0, BLOCK, true);
    drive.change("write-log", file -> file.misdirectTo(-1));
    CopiedStore.checkpoint(disk.store());
    write(0, 32 * BLOCK, true);

    kill();
    start();

    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aKillWithADamagedLogUndoesNoWrite() throws Exception {
    openLog();
    write(0, BLOCK, true);
    write(0, BLOCK, true);
    drive.change("write-log", file -> file.damage(Fault.UNREADABLE, 1, random));

    kill();
    start();

    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aBlockStaysDamagedIfTheDriveDropsItsRepairToo() {
    dropAWrite();
    drive.change(EXTENTS, file -> file.misdirectTo(-1));

    readFirstGrain(ReadSource.DISK);

    assertThat(disk.store().damage().blocks()).isOne();
  }

  @Test
  void aWriteOverDamageAndABadSectorLosesNoDurableWrite() throws Exception {
    dropAWrite();
    drive.forgetWriteErrors();
    assertThat(host.unreadableBlocks()).isOne();
    openLog();
    write(2 * BLOCK, BLOCK, true);
    drive.change(EXTENTS, file -> file.makeUnwritable(2));

    write(BLOCK, 2 * BLOCK, false);
    drive.reclaimMemory(true);
    host.unreadableBlocks();
    assertThat(host.flush()).isFalse();
    disk.close();
    end(Fault.POWER_CUT);
    drive.change(EXTENTS, DriveFile::replaceBadSectors);
    start();
    host.expected.lossReported();

    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aFailedSyncIsKnownAtTheNextStartEvenIfTheDriveTookNoNoteOfIt() throws Exception {
    write(0, 32 * BLOCK, false);
    drive.change("run", file -> file.makeUnwritable(0));
    drive.failWriteback(EXTENTS::equals);
    drive.change("ledger-run.a", file -> file.makeUnwritable(0));
    assertThat(host.flush()).isFalse();

    kill();
    drive.forgetWriteErrors();
    drive.change("run", DriveFile::replaceBadSectors);
    drive.change("ledger-run.a", DriveFile::replaceBadSectors);
    start();

    assertThat(disk.store().run().hasUnreportedLoss()).isTrue();
  }

  @Test
  void theWriteErrorsOfTheLastRunFailNoSyncOfThisOne() throws Exception {
    write(0, 32 * BLOCK, false);
    drive.failWriteback(any -> true);

    kill();
    start();
    write(0, 32 * BLOCK, false);

    assertThat(host.flush()).isTrue();
  }

  @Test
  void aPowerCutIsNoticedAlthoughTheDriveDroppedTheRecordOfTheStart() throws Exception {
    disk.close();
    end(Fault.KILL);
    drive.arm(
        new ArrayDeque<>(List.of(new Drive.Trap(Fault.DROPS_A_WRITE, "run"::equals, 0)))::poll);
    start();

    end(Fault.POWER_CUT);
    disk.close();
    start();

    assertThat(disk.store().run().hasUnreportedLoss()).isTrue();
  }

  @Test
  void aDamagedRecordOfTheLastRunCountsAsALoss() throws Exception {
    disk.close();
    try (FileLayer.ExtentFile run = mount.open(directory.resolve(runs + "/run"))) {
      run.writeDurably(ByteBuffer.wrap(new byte[] {'x'}), "closed\nchecksum ".length());
    }
    end(Fault.KILL);
    start();

    assertThat(disk.store().run().hasUnreportedLoss()).isTrue();
  }

  @Test
  void aStartWaitsForSectorsOfTheLogThatFailForAWhile() throws Exception {
    openLog();
    write(0, BLOCK, true);
    end(Fault.POWER_CUT);
    disk.close();

    drive.failSectors("write-log"::equals);
    start();

    assertThat(disk.store().log().isDamaged()).isFalse();
    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aReplayWaitsForTheRestOfABlockThatFailsForAWhile() throws Exception {
    openLog();
    write(Host.UNIT / ExpectedData.SECTOR - 1, 1, true);
    end(Fault.POWER_CUT);
    disk.close();

    drive.failSectors(EXTENTS::equals);
    start();
    drive.recover();

    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aReplayThatCannotSyncADecompressedUnitAbandonsNoWrite() throws Exception {
    openLog();
    write(0, BLOCK, true);
    CopiedStore.compress(volume, 0);
    end(Fault.POWER_CUT);
    disk.close();

    assertThatThrownBy(() -> start(PageCacheFaultsTest::failingSyncs))
        .hasMessageContaining("can't be replayed");
    end(Fault.KILL);
    start();

    assertThat(disk.store().log().isDamaged()).isFalse();
    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aResyncLeavesAnUnreadableBlockThatItsSourceHasLost() {
    drive.change(EXTENTS, file -> file.weaken(5));
    CompletableFuture<HistoryPart> read = new CompletableFuture<>();
    volume.readHistory(0, HistoryPart.Place.startOf(0), 1, ReadSource.DISK, read::complete);
    assertThat(read.join().isDamaged()).isTrue();

    CompletableFuture<IoStatus> restored = new CompletableFuture<>();
    volume.restoreHistory(0, read.join(), false, restored::complete);
    assertThat(restored.join()).isEqualTo(IoStatus.OK);
    read.join().release();
    drive.recover();

    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void aSlotWithASectorThatCannotBeWrittenIsNotUsedAgain() throws Exception {
    failSyncOfSecondSlot();
    freeSecondSlot();

    for (int run = 0; run < 2; run++) {
      restartAndReclaim();
      write((2 + run) * Host.UNIT / ExpectedData.SECTOR, Host.UNIT / ExpectedData.SECTOR, false);

      assertThat(host.flush()).isTrue();
    }
  }

  @Test
  void aSlotWhoseSyncFailedIsUsedAgainIfItsSectorsWork() throws Exception {
    failSyncOfSecondSlot();
    drive.change(EXTENTS, DriveFile::replaceBadSectors);
    freeSecondSlot();
    restartAndReclaim();

    write(2 * Host.UNIT / ExpectedData.SECTOR, Host.UNIT / ExpectedData.SECTOR, true);

    ByteBuffer page = ByteBuffer.allocate(DriveFile.PAGE);
    try (FileLayer.ExtentFile extents = mount.open(directory.resolve(EXTENTS))) {
      extents.read(page, Host.UNIT);
    }
    assertThat(ExpectedData.hasWrite(page.array())).as("the slot has the host's data").isTrue();
    assertThat(host.unreadableBlocks()).isZero();
  }

  private void failSyncOfSecondSlot() {
    int unit = Host.UNIT / ExpectedData.SECTOR;
    drive.change(EXTENTS, file -> file.makeUnwritable(Host.UNIT / DriveFile.PAGE + 5));
    write(unit, unit, false);
    assertThat(host.flush()).isFalse();
  }

  private void freeSecondSlot() throws Exception {
    int unit = Host.UNIT / ExpectedData.SECTOR;
    restartAndReclaim();
    host.run(List.of(new Command(Kind.UNMAP, unit, unit, true)));
  }

  private void restartAndReclaim() throws Exception {
    disk.close();
    end(Fault.POWER_CUT);
    start();
    await().atMost(TIMEOUT).until(() -> disk.store().usage().reclaiming() == 0);
  }

  /** Fails the first sync after each write to the extent file. */
  private static FileLayer failingSyncs(FileLayer layer) {
    AtomicBoolean isWritten = new AtomicBoolean();
    return InterceptedFiles.of(
        layer,
        (file, method, arguments) -> {
          if (file.endsWith(EXTENTS) && method.startsWith("write")) {
            isWritten.set(true);
          } else if (file.endsWith(EXTENTS)
              && method.equals("sync")
              && isWritten.getAndSet(false)) {
            throw new IOException("Input/output error");
          }
        });
  }

  private void start() throws IOException, StoreException {
    start(layer -> layer);
  }

  private void start(UnaryOperator<FileLayer> faults) throws IOException, StoreException {
    files = new CopiedStore(Files.createDirectories(directory.resolve(String.valueOf(++runs))));
    mount = drive.mount();
    disk = Disk.open(Disk.FIRST, files.opener(faults.apply(mount), true));
    if (runs == 1) {
      disk.store().run().noteLossReported();
    }
    volume = disk.store().replica(ID, Host.UNIT);
    host.use(new StripedDevice(new StripeLayout(Host.UNIT, 1), Host.SIZE, volume), () -> false);
  }

  private void end(Fault how) throws IOException {
    drive.endRun(how, mount, files, directory.resolve(String.valueOf(runs + 1)));
  }

  private void kill() throws IOException {
    end(Fault.KILL);
    disk.close(); // reaches the drive no more
  }

  private void openLog() {
    await().atMost(TIMEOUT).until(volume::prepareLog);
  }

  private void write(int firstSector, int sectors, boolean isDurable) {
    host.run(List.of(new Command(Kind.WRITE, firstSector, sectors, isDurable)));
  }

  /** The drive keeps the old version of one block, and the cache has the new one. */
  private void dropAWrite() {
    write(BLOCK, BLOCK, false);
    drive.change(EXTENTS, file -> file.damage(Fault.DROPS_A_WRITE, 1, random));
    assertThat(host.flush()).isTrue();
  }

  private void scrub() {
    disk.store().scrubber().start(Duration.ZERO, 1L << 40);
    disk.store().scrubber().begin(0);
    await().atMost(TIMEOUT).until(() -> !disk.store().scrubber().progress().isRunning());
  }

  private void readFirstGrain(ReadSource source) {
    CompletableFuture<HistoryPart> read = new CompletableFuture<>();
    volume.readHistory(0, HistoryPart.Place.startOf(0), 1, source, read::complete);
    read.join().release();
  }
}
