package io.sandrift.server.replication.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.drives.ScriptedDrive;
import io.sandrift.server.replication.protocol.CutOffReplicas;
import io.sandrift.server.replication.protocol.CutOffReplicas.Fact;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.health.DiskWaits.Wait;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class ReplicaMetadataStoreTest {

  private static final VolumeId VOLUME = VolumeId.random();
  private static final ReplicaRecord RECORD = new ReplicaRecord(7, 5, false);
  private static final ReplicaRecord WITH_CUT_OFF =
      RECORD.with(new CutOffReplicas(List.of(9, -15, 17)));

  private final ScriptedDrive files = new ScriptedDrive();
  private final AtomicBoolean isStoreHealthy = new AtomicBoolean(true);
  private final AtomicBoolean isSyncHeld = new AtomicBoolean();
  private boolean hasStoreLostWrites;
  private ReplicaMetadataStore ledger;

  @BeforeEach
  void open() throws IOException {
    openIn("first boot");
  }

  @AfterEach
  void close() {
    ledger.close();
  }

  @Test
  void aKillLeavesTheRecordAndBothGenerationsOfMarks() throws IOException {
    saveAndMark();
    partition(0).rotateMarks();
    Durably.mark(partition(0), 301);
    partition(0).rotateMarks();
    ledger.close();
    open();
    partition(0).dropMarks();

    assertThat(partition(0).record()).isEqualTo(RECORD);
    assertThat(partition(0).marks().stream())
        .contains(300, 301)
        .hasSize(ResyncBitmapSegment.REGION_GRAINS);
  }

  @Test
  void aWriteThatTheLogHasRefusedCountsAsOneWait() {
    partition(0).mark(300, 1, (grain, count) -> false, ReplicaMetadata.Writer.LOGGED);
    assertThat(ledger.markWaits()).isZero();

    partition(0).whenDurable(isDurable -> {});

    assertThat(ledger.markWaits()).isOne();
  }

  @Test
  void aPowerCutLeavesUnsureRecordsAndWholeRegions() throws IOException {
    saveAndMark();
    Durably.save(partition(1), ReplicaRecord.NONE);
    reboot();

    assertThat(partition(0).record()).isEqualTo(RECORD.unsure());
    assertThat(partition(0).marks().stream().toArray())
        .isEqualTo(IntStream.range(256, 512).toArray());
    assertThat(partition(1).record()).isEqualTo(ReplicaRecord.NONE);
  }

  @Test
  void aKillLeavesTheCutOffReplicas() throws IOException {
    Durably.save(partition(0), WITH_CUT_OFF);
    ledger.close();
    open();

    assertThat(partition(0).record()).isEqualTo(WITH_CUT_OFF);
  }

  @Test
  void aPowerCutForgetsReplicasThatHaveMissedWritesEvenOfACleanVolume() throws IOException {
    saveAndMark();
    ledger.volume(VOLUME, 1024).setClean();
    Durably.save(partition(0), WITH_CUT_OFF);

    reboot();

    assertThat(partition(0).record()).isEqualTo(RECORD);
  }

  @ParameterizedTest(name = "clean: {0}")
  @ValueSource(booleans = {false, true})
  void aPowerCutKeepsTheReplicasThatHaveMissedNothing(boolean isClean) throws IOException {
    CutOffReplicas current =
        CutOffReplicas.NONE.with(List.of(new ServerId("b")), EnumSet.allOf(Fact.class));
    saveAndMark();
    if (isClean) {
      ledger.volume(VOLUME, 1024).setClean();
    }
    Durably.save(partition(0), RECORD.with(current));

    reboot();

    assertThat(partition(0).record().cutOff()).isEqualTo(current);
  }

  @Test
  void aRebootAfterACloseInOrderChangesNothing() throws IOException {
    saveAndMark();
    ledger.closeAfterStore();

    rebootAfterStore();

    assertThat(partition(0).record()).isEqualTo(RECORD);
    assertThat(partition(0).marks().stream()).containsExactly(300);
  }

  @Test
  void aKillInAnUnknownBootCountsAsAPowerCut() throws IOException {
    ledger.close();
    openIn("");
    saveAndMark();
    ledger.close();
    hasStoreLostWrites = true;
    openIn("");

    assertThat(partition(0).record()).isEqualTo(RECORD.unsure());
  }

  @Test
  void theStoresLossCountsWithinOneBoot() throws IOException {
    saveAndMark();
    ledger.close();
    hasStoreLostWrites = true;

    open();

    assertThat(partition(0).record()).isEqualTo(RECORD.unsure());
    assertThat(partition(0).marks().size()).isEqualTo(256);
  }

  @Test
  void aPowerCutAfterTheStoresCloseCostsOnlyTheGrainMarks() throws IOException {
    saveAndMark();

    rebootAfterStore();

    assertThat(partition(0).record()).isEqualTo(RECORD);
    assertThat(partition(0).marks().size()).isEqualTo(256);
  }

  @Test
  void aCleanVolumeStaysSureInAPowerCut() throws IOException {
    saveAndMark();
    ledger.volume(VOLUME, 1024).setClean();

    reboot();

    assertThat(partition(0).record()).isEqualTo(RECORD);
  }

  @Test
  void aVolumeIsCleanAfterACloseInOrder() throws IOException {
    saveAndMark();
    ledger.closeAfterStore();
    open();

    reboot();

    assertThat(partition(0).record()).isEqualTo(RECORD);
  }

  @Test
  void theFirstWriteToACleanVolumeWaitsUntilItIsDurablyDirty() throws IOException {
    saveAndMark();
    ledger.volume(VOLUME, 1024).setClean();
    ledger.close();
    open();
    CompletableFuture<Boolean> disk = holdSyncs();

    CompletableFuture<Boolean> marked = Durably.marking(partition(0), 300, 1);
    assertThat(marked).isNotDone();
    disk.complete(true);
    assertThat(marked.join()).isTrue();
    assertThat(partition(0).mark(300, 1)).isTrue();
    reboot();

    assertThat(partition(0).record()).isEqualTo(RECORD.unsure());
  }

  @Test
  void aCleanVolumeIsWritableOnAFullDisk() throws IOException {
    saveAndMark();
    ledger.volume(VOLUME, 1024).setClean();
    ledger.close();
    open();
    files.isFull = true;

    assertThat(Durably.marking(partition(0), 300, 1).join()).isTrue();
  }

  @Test
  void flagsAreNotBelievedAfterARunOfAnEarlierVersion() throws IOException {
    saveAndMark();
    ledger.volume(VOLUME, 1024).setClean();
    ledger.close();
    ReplicaMetadataFiles tables = ReplicaMetadataFiles.open(files, Path.of("ledger"), "store");
    tables.run().read((row, content) -> {});
    tables.note(
        new RunRow(RunRow.State.RUNNING, RunRow.running("first boot").boot(), false, false));

    reboot();

    assertThat(partition(0).record()).isEqualTo(RECORD.unsure());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailedStoreCountsAsAPowerCut(boolean isKilled) throws IOException {
    saveAndMark();
    int before = files.syncs();
    isStoreHealthy.set(false);
    if (isKilled) {
      await().until(() -> files.syncs() > before);
      var unused = files.dieAfter(0);
    }
    ledger.closeAfterStore();
    var unused = files.dieAfter(Integer.MAX_VALUE);
    isStoreHealthy.set(true);
    assertThat(ReplicaMetadataStore.hasNotedFailedSync(files, Path.of("ledger"), "store")).isTrue();
    open();

    assertThat(partition(0).record()).isEqualTo(RECORD.unsure());
  }

  @Test
  void aPackedVolumeKeepsItsRecordsAndMarkedGrains() throws IOException {
    saveAndMark();
    Durably.save(partition(1), RECORD);

    ledger.pack(VOLUME);

    assertThat(partition(0).marks().stream()).containsExactly(300);
    assertThat(partition(1).record()).isEqualTo(RECORD);
  }

  @Test
  void packingUnmarksRegionsWithoutMarkedGrains() throws IOException {
    saveAndMark();
    clear(1);

    ledger.pack(VOLUME);
    reboot();

    assertThat(partition(0).marks().stream()).isEmpty();
  }

  @Test
  void thePackedRecordsOfADeletedVolumeAreErased() throws IOException {
    Durably.save(partition(0), RECORD);
    ledger.pack(VOLUME);

    ledger.delete(VOLUME);
    reboot();

    assertThat(partition(0).record()).isEqualTo(ReplicaRecord.NONE);
  }

  @Test
  void aMoveNumberOutlivesPackingAPowerCutAndLaterRecords() throws IOException {
    ledger.volume(VOLUME, 2).saveMove(1, 9).orTimeout(1, TimeUnit.MINUTES).join();
    ledger.pack(VOLUME);
    Durably.save(partition(1), RECORD);
    reboot();
    reboot();

    assertThat(ledger.volume(VOLUME, 2).move(1)).isEqualTo(9);
    assertThat(ledger.volume(VOLUME, 2).move(0)).isZero();
  }

  @Test
  void aRegionStaysMarkedForSomeClearings() {
    saveAndMark();
    clear(ResyncBitmapSegment.STICKY_CLEARINGS);

    assertThat(partition(0).marks().stream()).isEmpty();
    assertThat(partition(0).mark(400, 1)).isTrue();
  }

  @Test
  void anIdleRegionIsUnmarkedInTheEnd() throws IOException {
    saveAndMark();
    clear(ResyncBitmapSegment.STICKY_CLEARINGS + 1);
    reboot();

    assertThat(partition(0).marks().stream()).isEmpty();
  }

  @Test
  void aRegionThatIsBeingUnmarkedMayNotBeWrittenAtOnce() {
    saveAndMark();
    clear(ResyncBitmapSegment.STICKY_CLEARINGS);
    CompletableFuture<Boolean> disk = holdSyncs();
    clear(1);
    // A mark that comes before the commit begins leaves the row as it is, and needs no sync.
    await().untilTrue(isSyncHeld);
    CompletableFuture<Boolean> marked = Durably.marking(partition(0), 300, 1);

    assertThat(marked).isNotDone();
    disk.complete(true);
    assertThat(marked.join()).isTrue();
  }

  @Test
  void partitionsShareTheirSyncs() {
    saveAndMark();
    int before = files.syncs();
    CompletableFuture<Boolean> disk = holdSyncs();
    List<CompletableFuture<Boolean>> all = new ArrayList<>();
    for (int number = 1; number <= 64; number++) {
      all.add(Durably.saving(partition(number), RECORD));
      all.add(Durably.marking(partition(number), 0, 1));
    }
    disk.complete(true);

    assertThat(all).allMatch(CompletableFuture::join);
    assertThat(files.syncs() - before).isLessThanOrEqualTo(6);
  }

  @Test
  void aSaveIsWrittenAgainUntilTheDiskTakesIt() throws IOException {
    files.areSyncsFailing = true;
    CompletableFuture<Boolean> saved = Durably.saving(partition(0), RECORD);
    await().until(() -> !ledger.isHealthy());
    assertThat(saved).isNotDone();

    files.areSyncsFailing = false;
    saved.join();
    await().until(ledger::isHealthy);
    reboot();

    assertThat(partition(0).record()).isEqualTo(RECORD.unsure());
  }

  @Test
  void aSaveThatFailsIsReported() {
    files.areSyncsFailing = true;
    CompletableFuture<Boolean> failed = new CompletableFuture<>();
    Durably.saving(partition(0), RECORD);

    partition(0).whenSaveFails(() -> failed.complete(true));

    await().until(failed::isDone);
    assertThat(partition(0).isRecordSaved()).isFalse();
    files.areSyncsFailing = false;
    await().until(partition(0)::isRecordSaved);
  }

  @Test
  void aFullDiskRefusesNewSpansUntilThereIsRoom() {
    files.isFull = true;
    assertThat(Durably.marking(partition(0), 3, 1).join()).isFalse();
    assertThat(partition(0).mark(3, 1)).isFalse();

    files.isFull = false;
    await().until(() -> partition(0).mark(3, 1));
  }

  @Test
  void aFullDiskHoldsUpNobodyWhoHasARow() {
    saveAndMark();
    files.isFull = true;
    assertThat(Durably.marking(partition(1), 0, 300 * ResyncBitmapSegment.GRAINS).join()).isFalse();

    assertThat(Durably.marking(partition(0), 9000, 1).join()).isTrue();
    assertThat(Durably.saving(partition(0), RECORD.unsure()).join()).isTrue();
  }

  @Test
  void aVolumeThatSavesNothingCostsNoSync() {
    int before = files.syncs();
    assertThat(partition(0)).isSameAs(partition(0));
    clear(1);
    ledger.delete(VOLUME);

    assertThat(files.syncs()).isEqualTo(before);
  }

  @Test
  void lateCallsDoNotReachWhoHasTheRowsNow() throws IOException {
    saveAndMark();
    ReplicaMetadata late = partition(0);
    ledger.delete(VOLUME);
    ledger.delete(VOLUME);
    Durably.mark(partition(1), 310);

    late.save(RECORD, () -> {});
    assertThat(Durably.marking(late, 300, 2).join()).isFalse();
    late.rotateMarks();
    late.dropMarks();
    ledger.closeAfterStore();
    open();

    assertThat(partition(0).record()).isEqualTo(ReplicaRecord.NONE);
    assertThat(partition(0).marks().stream()).isEmpty();
    assertThat(partition(1).marks().stream()).containsExactly(310);
  }

  @Test
  void aFailedDeletionIsFinishedBeforeTheVolumeIsUsedAgain() throws IOException {
    saveAndMark();
    files.areSyncsFailing = true;
    assertThatThrownBy(() -> ledger.delete(VOLUME)).isInstanceOf(UncheckedIOException.class);
    files.areSyncsFailing = false;
    Durably.mark(partition(0), 1);
    ledger.closeAfterStore();
    open();

    assertThat(partition(0).record()).isEqualTo(ReplicaRecord.NONE);
    assertThat(partition(0).marks().stream()).containsExactly(1);
  }

  private void openIn(String boot) throws IOException {
    ledger =
        ReplicaMetadataStore.open(
            files,
            Path.of("ledger"),
            new ReplicaMetadataStore.Store(
                "store", Set.of(VOLUME), isStoreHealthy::get, hasStoreLostWrites, Wait.UNCOUNTED),
            boot);
  }

  private void reboot() throws IOException {
    hasStoreLostWrites = true;
    rebootAfterStore();
  }

  /** The store was closed in order. */
  private void rebootAfterStore() throws IOException {
    ledger.close();
    files.cutPower(new Random(1));
    openIn("second boot");
  }

  private CompletableFuture<Boolean> holdSyncs() {
    CompletableFuture<Boolean> released =
        new CompletableFuture<Boolean>().completeOnTimeout(true, 20, TimeUnit.SECONDS);
    files.beforeSync =
        () -> {
          isSyncHeld.set(true);
          released.join();
        };
    return released;
  }

  private ReplicaMetadata partition(int number) {
    return ledger.volume(VOLUME, 1024).partition(number);
  }

  private void saveAndMark() {
    Durably.save(partition(0), RECORD);
    Durably.mark(partition(0), 300);
  }

  private void clear(int times) {
    for (int time = 0; time < times; time++) {
      partition(0).rotateMarks();
      partition(0).dropMarks();
    }
  }
}
