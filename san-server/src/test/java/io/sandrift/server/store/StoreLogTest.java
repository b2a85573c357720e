package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.CrashingStore.End;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.file.Superblock;
import io.sandrift.server.store.health.DiskHangDetector;
import io.sandrift.server.store.log.LogRecord.Grains;
import io.sandrift.server.store.logged.LoggedWrite;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of the write log, one by one. {@link LayerModelTest} mixes them with all else. */
@Tag("S11")
class StoreLogTest {
  private static final int BLOCK = 4096;
  private static final int UNIT = 128 << 10;
  private static final Grains GRAIN = new Grains(3, 7, 1);
  private static final View SNAPSHOT = new View(0, 1, 1, null);
  private static final View AFTER_SNAPSHOT = new View(0, 1, View.NOW, null);

  /** The page of the file that has the first batch. Each block in the log takes two. */
  private static final int FIRST_BATCH = 2;

  private static final Random KEEPS_NOTHING =
      new Random(0) {
        @Override
        public boolean nextBoolean() {
          return false;
        }

        @Override
        public double nextDouble() {
          return 0;
        }
      };

  @TempDir Path directory;
  private CrashingStore store;

  /** The first unit is full of ones, and an orderly stop has cleared all marks of checksums. */
  @BeforeEach
  void open() throws Exception {
    store = new CrashingStore(directory, UNIT);
    store.write(View.PLAIN, 0, filled(UNIT, 1));
    store.close();
    store.open();
    store.openLog();
    store.flush();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aLoggedWriteAndItsFlushSyncNoExtents() {
    AtomicInteger syncs = new AtomicInteger();
    store.files.setSyncHook(syncs::incrementAndGet);

    store.withoutCheckpoints(
        () -> {
          log(0, 2);
          store.flush();
          assertThat(syncs).hasValue(0);
        });
  }

  @Test
  void aLoggedWriteOutlastsAPowerCut() throws Exception {
    log(0, 2);
    log(UNIT, 3);

    cutPower();

    assertThat(valueAt(0)).isEqualTo(2);
    assertThat(valueAt(UNIT)).isEqualTo(3);
  }

  @Test
  void aLoggedWriteCastsNoDoubtOnItsNeighbours() throws Exception {
    log(0, 2);
    cutPower();

    spoil("extents-128k-0", 1);

    assertThat(statusOfRead(BLOCK)).isEqualTo(IoStatus.MEDIUM_ERROR);
  }

  @Test
  void aWriteIsNotAppliedWithoutItsRecord() {
    store.failsNextWrite = true;

    assertThat(apply(append(0, 2), 2)).isEqualTo(IoStatus.MEDIUM_ERROR);

    assertThat(valueAt(0)).isEqualTo(1);
    assertThat(store.store.isHealthy()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "ZERO"})
  void aReplayUndoesNoFlushedChange(Operation change) throws Exception {
    log(0, 2);
    store.run(change, View.PLAIN, 0, UNIT, new byte[UNIT]);
    store.flush();

    cutPower();

    assertThat(valueAt(0)).isZero();
  }

  @Test
  void revokedRecordsLeaveTheirChecksums() throws Exception {
    log(0, 2);
    assertThat(store.volume.flushAndWait()).isEqualTo(IoStatus.OK);

    cutPower();

    assertThat(valueAt(0)).isEqualTo(2);
  }

  @Test
  void aCheckpointSyncsDataAndChecksums() throws Exception {
    log(0, 2);
    store.store.log().checkpoint();

    cutPower();

    assertThat(store.marks.restored).as("records").isEmpty();
    assertThat(valueAt(0)).isEqualTo(2);
  }

  @Test
  void aCheckpointKeepsARecordThatIsNotAppliedYet() throws Exception {
    LoggedWrite write = append(0, 2);
    store.store.log().checkpoint();
    apply(write, 2);

    cutPower();

    assertThat(valueAt(0)).isEqualTo(2);
  }

  @Test
  void aCheckpointRetiresNothingAfterAFailedSync() throws Exception {
    log(0, 2);
    store.files.setSyncFails(true);
    store.store.log().checkpoint();
    store.files.setSyncFails(false);

    cutPower();

    assertThat(valueAt(0)).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void recordsStandForTheirMarksUntilThoseAreSaved(End end) throws Exception {
    store.marks.isFull = true;
    log(0, 2);
    store.store.log().checkpoint();

    store.restart(end, KEEPS_NOTHING);
    store.close();
    store.open();

    assertThat(store.marks.restored).as("at both starts").containsExactly(GRAIN, GRAIN);
  }

  @Test
  void recordsThatOnlyStandForMarksAreNotReplayedAgain() throws Exception {
    store.marks.isFull = true;
    log(0, 2);
    cutPower();
    store.write(View.PLAIN, 0, filled(BLOCK, 3));
    store.flush();

    cutPower();

    assertThat(valueAt(0)).isEqualTo(3);
  }

  @Test
  void anAbandonedWriteIsNotReplayed() throws Exception {
    CompletableFuture<Boolean> revoked = new CompletableFuture<>();
    append(0, 2).abandon(() -> revoked.complete(true));
    await(revoked);

    cutPower();

    assertThat(valueAt(0)).isEqualTo(1);
  }

  @Test
  void aWriteThatFindsNoSpaceIsNotReplayed() throws Exception {
    store.files.setFull(true);
    assertThat(apply(append(0, 2), 2)).isEqualTo(IoStatus.NO_SPACE);
    store.files.setFull(false);

    cutPower();

    assertThat(valueAt(0)).isEqualTo(1);
  }

  @Test
  void aKillKeepsNewerCachedWrites() throws Exception {
    log(0, 2);
    store.write(View.PLAIN, 0, filled(BLOCK, 3));

    store.restart(End.KILL, KEEPS_NOTHING);

    assertThat(valueAt(0)).isEqualTo(3);
  }

  @Test
  void aStartAfterAKillSyncsWhatWasLogged() throws Exception {
    log(0, 2);
    store.restart(End.KILL, KEEPS_NOTHING);

    cutPower();

    assertThat(valueAt(0)).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void anInterruptedReplayIsRepeated(End end) throws Exception {
    log(0, 2);
    log(BLOCK, 3);

    store.restart(End.POWER_CUT, KEEPS_NOTHING, 2);
    store.restart(end, KEEPS_NOTHING);

    assertThat(valueAt(0)).isEqualTo(2);
    assertThat(valueAt(BLOCK)).isEqualTo(3);
  }

  @Test
  void aSnapshotKeepsALoggedWriteBeneathANewerOne() throws Exception {
    log(0, 2);
    store.write(AFTER_SNAPSHOT, 0, filled(BLOCK, 3));
    CompletableFuture<IoStatus> synced = new CompletableFuture<>();
    store.volume.flush(synced::complete);
    await(synced);

    cutPower();

    assertThat(store.read(SNAPSHOT, BLOCK)).isEqualTo(filled(BLOCK, 2));
  }

  @Test
  void aSnapshotKeepsALoggedWriteBeneathAnUnmap() throws Exception {
    log(0, 2);
    store.run(Operation.ZERO, AFTER_SNAPSHOT, 0, BLOCK, new byte[0]);
    store.store.syncer().syncIndex();

    cutPower();

    assertThat(store.read(SNAPSHOT, BLOCK)).isEqualTo(filled(BLOCK, 2));
  }

  @Test
  void overlappingWritesAreNotLoggedSideBySide() {
    append(0, 2);

    assertThat(store.writeDurably(View.PLAIN, 0, filled(BLOCK, 3))).isFalse();
  }

  @Test
  void aVolumeThatReturnsGetsNoneOfItsFormerWrites() throws Exception {
    log(0, 2);
    store.store.delete(CrashingStore.ID);
    store.volume = store.store.replica(CrashingStore.ID, UNIT);
    store.write(View.PLAIN, BLOCK, filled(BLOCK, 3));
    store.flush();

    cutPower();

    assertThat(valueAt(0)).isZero();
  }

  @Test
  void aNewVolumeKeepsItsFirstLoggedWrite() throws Exception {
    store.store.delete(CrashingStore.ID);
    store.close();
    store.open();
    store.openLog();
    log(0, 2);

    cutPower();

    assertThat(valueAt(0)).isEqualTo(2);
  }

  @Test
  void checksumsThatOutlastTheirSlotsCondemnNothing() throws Exception {
    LoggedWrite first = append(UNIT, 2);
    log(2 * UNIT + BLOCK, 3); // takes the slot that the replay gives to the first
    apply(first, 2);
    store.files.open(store.directory.resolve("sums-128k-0")).sync();

    cutPower();

    assertThat(valueAt(UNIT + BLOCK)).isZero();
  }

  @Test
  void aLogWithoutSpaceIsPassedBy() throws Exception {
    store.isNextWriteFull = true;
    assertThat(apply(append(0, 2), 2)).isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(store.writeDurably(View.PLAIN, BLOCK, filled(BLOCK, 3))).isFalse();
    store.flush();

    cutPower();

    assertThat(valueAt(0)).isEqualTo(1);
    assertThat(valueAt(BLOCK)).isEqualTo(3);
    assertThat(store.store.log().isDamaged()).isFalse();
  }

  @Test
  void aFlushRepeatsARevocationThatLackedSpace() throws Exception {
    LoggedWrite write = append(0, 2);
    CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    store.isNextWriteFull = true;
    write.abandon(() -> abandoned.complete(true));
    await(abandoned);
    store.flush();

    cutPower();

    assertThat(valueAt(0)).isEqualTo(1);
  }

  @Test
  void aBlockThatTheDiskRefusesIsLostAloneAlsoAtTheNextStart() throws Exception {
    log(0, 2);
    store.files.setFailures("Input/output error", null);
    cutPower();
    store.files.setFailures(null, null);

    cutPower();

    assertThat(statusOfRead(0)).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(store.store.damage().blocks()).isEqualTo(1);
    assertThat(valueAt(BLOCK)).isEqualTo(1);
    assertThat(store.store.log().isDamaged()).isFalse();
  }

  @Test
  void afterAFailedSyncOnlySyncedDataAreRead() throws Exception {
    int far = 32 * UNIT;
    for (int at = UNIT; at <= far; at += UNIT) {
      store.write(View.PLAIN, at, filled(BLOCK, 1));
    }
    store.flush();
    log(0, 2);
    store.files.setSyncFails(true);

    store.store.log().checkpoint();

    assertThat(statusOfRead(0)).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(valueAt(far)).isEqualTo(1);
  }

  @Test
  void aReplayUndoesNoChangeThatHasSeenALoggedWrite() throws Exception {
    LoggedWrite write = append(0, 2);
    // The store has the write, but its writer hasn't heard so yet.
    CompletableFuture<IoStatus> stored = new CompletableFuture<>();
    store
        .volume
        .log()
        .target()
        .write(
            Requests.write(
                0, 0, Unpooled.wrappedBuffer(filled(BLOCK, 2)), 0, BLOCK, stored::complete),
            write);
    await(stored);

    store.run(Operation.OR, View.PLAIN, 0, BLOCK, filled(BLOCK, 4));
    store.flush();
    cutPower();

    assertThat(valueAt(0)).isEqualTo(6);
  }

  @Test
  void theDiskWatchSeesALoggedWriteUntilItIsApplied() {
    LoggedWrite write = append(0, 2);
    DiskHangDetector.Progress writes = store.store.health().watch().writes;
    CompletableFuture<IoStatus> applied;
    synchronized (store.files) { // which hangs all I/O
      applied = CompletableFuture.supplyAsync(() -> apply(write, 2));
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(writes::isBusy);
    }

    await(applied);

    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !writes.isBusy());
  }

  @Test
  void aCheckpointWritesWhatABlockedLoopWasToWrite() throws Exception {
    LoggedWrite write =
        store.volume.append(View.PLAIN, 0, 0, ByteBuffer.wrap(filled(BLOCK, 2)), GRAIN);
    assertThat(ManualLoop.callsOf(write::commit)).as("calls that are never made").hasSize(1);

    store.store.log().checkpoint();

    assertThat(write.written()).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
    assertThat(apply(write, 2)).isEqualTo(IoStatus.OK);
  }

  @Test
  void aStoreThatWasEmptiedKeepsNoDataInItsLog() {
    log(0, 2);

    store.volume.erase(0);
    store.store.log().maintain();

    assertThat(store.files.length(store.directory.resolve("write-log"))).isZero();
  }

  @Test
  void aDeletedVolumeLeavesNoDataInTheLog() throws Exception {
    log(0, 2);
    LineageStore deleted = store.volume;
    store.volume = store.store.replica(new VolumeId(new UUID(2, 2)), UNIT);
    store.write(View.PLAIN, 0, filled(BLOCK, 3));

    store.store.delete(deleted.id());
    store.store.log().maintain();

    assertThat(store.files.length(store.directory.resolve("write-log"))).isZero();
  }

  @Test
  void aLogThatWasEmptiedTakesWritesAgain() throws Exception {
    store.volume.erase(0);
    store.store.log().maintain();
    store.openLog();

    log(0, 2);
    cutPower();

    assertThat(valueAt(0)).isEqualTo(2);
  }

  @Test
  void aBadSectorInASlotThatACrashHasFreedStopsNoStart() throws Exception {
    store.write(View.PLAIN, UNIT, filled(BLOCK, 2));
    spoil("extents-128k-0", UNIT / BLOCK);
    store.volume.submit(Requests.read(1, 0, Unpooled.buffer(BLOCK), 0, BLOCK, status -> {}));
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> store.store.damage().blocks() > 0);
    store.files.setFailures("Input/output error", null);
    store.volume.erase(1);

    store.restart(End.KILL, KEEPS_NOTHING);

    assertThat(valueAt(0)).isEqualTo(1);
  }

  @Test
  void aReplayIntoPartOfAnUnreadableBlockLosesOnlyThatBlock() throws Exception {
    assertThat(store.writeDurably(View.PLAIN, 512, filled(512, 2))).isTrue();
    log(BLOCK, 3);
    store.files.makeUnreadable(0);

    cutPower();

    assertThat(store.store.log().isDamaged()).isFalse();
    assertThat(statusOfRead(0)).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(valueAt(BLOCK)).isEqualTo(3);
  }

  @Test
  void aPassingErrorInAReplayCostsASnapshotNothing() throws Exception {
    logAroundASnapshot();
    store.files.failWrites(1);

    cutPower();

    assertThat(store.read(SNAPSHOT, BLOCK)).isEqualTo(filled(BLOCK, 2));
    assertThat(store.store.log().isDamaged()).isFalse();
  }

  @ParameterizedTest(name = "after {0} changes")
  @ValueSource(ints = {5, 8, 11, 13, 15, 17})
  @Tag("gate")
  void anInterruptedReplayForgetsNoLoss(int changes) throws Exception {
    logAroundASnapshot();
    store.files.failWrites(3);

    store.restart(End.POWER_CUT, KEEPS_NOTHING, changes);
    cutPower();

    assertThat(store.store.log().isDamaged() || store.read(SNAPSHOT, BLOCK)[0] == 2).isTrue();
  }

  @Test
  void aDeletionFreesSpaceBeforeItsRevocationNeedsSome() throws Exception {
    store.marks.isFull = true; // which keeps the record
    log(0, 2);
    store.isNextWriteFull = true;

    assertThatThrownBy(() -> store.store.delete(CrashingStore.ID)).hasMessageContaining("no space");

    assertThat(store.store.usage().allocated()).isZero();
    store.store.delete(CrashingStore.ID);
    assertThat(store.store.volumes()).isEmpty();
  }

  @Test
  void aReplayMayUseTheReserve() throws Exception {
    log(UNIT, 2);
    store.files.setUsableBytes(UNIT);

    cutPower();

    assertThat(valueAt(UNIT)).isEqualTo(2);
  }

  @Test
  void aFullRingRefusesWritesAndStillRevokes() throws Exception {
    store.marks.isFull = true;
    int logged = 0;
    while (store.writeDurably(View.PLAIN, 0, filled(BLOCK, 2))) {
      assertThat(++logged).isLessThan(CrashingStore.LOG_BYTES / BLOCK);
    }
    store.write(View.PLAIN, 0, filled(BLOCK, 3));
    store.flush();

    cutPower();

    assertThat(valueAt(0)).isEqualTo(3);
    assertThat(store.store.log().isDamaged()).isFalse();
  }

  @Test
  void aReplayFollowsTheRingAroundItsEnd() throws Exception {
    byte[] large = filled(16 * BLOCK, 2);
    for (int i = 0; i < CrashingStore.LOG_BYTES / (17 * BLOCK); i++) {
      assertThat(store.writeDurably(View.PLAIN, 0, large)).isTrue();
      store.store.log().checkpoint();
    }
    assertThat(store.writeDurably(View.PLAIN, UNIT, large)).isTrue();
    log(0, 3);

    cutPower();

    assertThat(valueAt(UNIT + 15 * BLOCK)).isEqualTo(2);
    assertThat(valueAt(0)).isEqualTo(3);
    assertThat(store.store.log().isDamaged()).isFalse();
  }

  @ParameterizedTest(name = "page {0}")
  @ValueSource(ints = {0, 1, FIRST_BATCH + 3})
  void aTornEndOrOneBadHeaderIsNoDamage(int page) throws Exception {
    log(0, 2);
    append(BLOCK, 3);
    spoil("write-log", page);

    cutPower();

    assertThat(store.store.log().isDamaged()).isFalse();
    assertThat(valueAt(0)).isEqualTo(2);
  }

  @ParameterizedTest(name = "from page {0}")
  @ValueSource(ints = {FIRST_BATCH, FIRST_BATCH + 1, FIRST_BATCH + 2})
  void damageThatReachesTheLogsEndIsNoTornWrite(int first) throws Exception {
    log(0, 2);
    log(BLOCK, 3);
    for (int page = first; page < FIRST_BATCH + 4; page++) {
      spoil("write-log", page);
    }

    cutPower();

    assertThat(store.store.log().isDamaged()).isTrue();
  }

  @ParameterizedTest(name = "from page {0}")
  @ValueSource(ints = {0, FIRST_BATCH})
  void damageIsToldAtEachStartUntilItWasReported(int page) throws Exception {
    store.marks.isFull = true; // which keeps the records
    log(0, 2);
    log(BLOCK, 3);
    spoil("write-log", page);
    spoil("write-log", page + 1);

    cutPower();
    store.marks.isFull = false;
    store.close();
    store.open();
    assertThat(store.store.log().isDamaged()).isTrue();

    store.store.log().noteDamageReported();
    cutPower();
    assertThat(store.store.log().isDamaged()).isFalse();
  }

  @Test
  void olderVersionsAreShutOutUntilAnOrderlyStop() throws Exception {
    Path superblock = store.directory.resolve("store.json");
    log(0, 2);
    assertThat(Superblock.read(superblock).format()).isEqualTo(7);

    store.close();

    assertThat(Superblock.read(superblock).format()).isEqualTo(1);
  }

  private void logAroundASnapshot() {
    log(0, 2);
    assertThat(store.writeDurably(AFTER_SNAPSHOT, 0, filled(BLOCK, 3))).isTrue();
  }

  private void log(int at, int value) {
    assertThat(apply(append(at, value), value)).isEqualTo(IoStatus.OK);
  }

  private LoggedWrite append(int at, int value) {
    ByteBuffer data = ByteBuffer.wrap(filled(BLOCK, value));
    LoggedWrite write = store.volume.append(View.PLAIN, at / UNIT, at % UNIT, data, GRAIN);
    write.commit();
    await(write.written());
    return write;
  }

  private static IoStatus apply(LoggedWrite write, int value) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    BlockRequest request =
        Requests.write(
            write.record().unit(),
            write.record().offset(),
            Unpooled.wrappedBuffer(filled(BLOCK, value)),
            0,
            BLOCK,
            ended::complete);
    write.apply(request);
    return await(ended);
  }

  private void cutPower() throws Exception {
    store.restart(End.POWER_CUT, KEEPS_NOTHING);
  }

  private IoStatus statusOfRead(int at) {
    CompletableFuture<IoStatus> read = new CompletableFuture<>();
    store.volume.submit(Requests.read(0, at, Unpooled.buffer(BLOCK), 0, BLOCK, read::complete));
    return await(read);
  }

  private int valueAt(int at) {
    byte[] block = new byte[BLOCK];
    store.run(Operation.READ, View.PLAIN, at, BLOCK, block);
    return block[0];
  }

  private void spoil(String name, long page) throws IOException {
    try (ExtentFile file = store.files.open(store.directory.resolve(name))) {
      file.writeDurably(ByteBuffer.wrap(filled(BLOCK, 99)), page * BLOCK);
    }
  }

  private static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(1, TimeUnit.MINUTES).join();
  }
}
