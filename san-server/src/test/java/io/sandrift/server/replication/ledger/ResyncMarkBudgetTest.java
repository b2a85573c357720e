package io.sandrift.server.replication.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.drives.ScriptedDrive;
import io.sandrift.server.replication.protocol.GrainSet;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.health.DiskWaits.Wait;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a crash leaves marked follows the writes, and not the volume's size. */
@Tag("S11")
class ResyncMarkBudgetTest {
  private static final VolumeId VOLUME = VolumeId.random();
  private static final int SPARE_GRAINS =
      ResyncMarkBudget.SPARE_REGIONS * ResyncBitmapSegment.REGION_GRAINS;
  private static final int WRITES = 200;

  private final ScriptedDrive files = new ScriptedDrive();
  private final GrainSet written = new GrainSet();
  private ReplicaMetadataStore ledger;
  private int boot;

  @AfterEach
  void close() {
    ledger.close();
  }

  @Test
  void aPowerCutLeavesScatteredGrainsAndTheSpareRegions() throws IOException {
    open(false);
    scatter(1 << 30);

    cutPower();

    assertOnlyTheSpareRegionsAreAdded();
  }

  @Test
  void aPowerCutDuringAStartLosesNoMarks() throws IOException {
    open(false);
    Durably.saving(partition(), new ReplicaRecord(1, 1, false)).join();
    scatter(2 * ResyncBitmapSegment.GRAINS);

    for (int steps = 0; steps < 30; steps++) {
      ledger.closeAfterStore();
      CompletableFuture<Boolean> death = files.dieAfter(steps);
      try {
        open(false);
      } catch (IOException e) {
        assertThat(death).isDone();
      }
      ledger.close();
      files.cutPower(new Random(steps));
      var unused = files.dieAfter(Integer.MAX_VALUE);
      boot++;
      open(false);

      assertThat(partition().record())
          .as("after %d steps", steps)
          .isNotEqualTo(ReplicaMetadataRecovery.MARKS_LOST);
      assertThat(written.without(partition().marks()).size()).as("lost").isZero();
    }
  }

  @Test
  void aKillLeavesNoMore() throws IOException {
    open(false);
    scatter(1 << 30);

    ledger.close();
    open(false);

    assertOnlyTheSpareRegionsAreAdded();
  }

  @Test
  void aClearingTurnsRegionsBeyondTheBudgetIntoTheirGrains() throws IOException {
    open(false);
    assertThat(Durably.marking(partition(), 0, 8 * ResyncBitmapSegment.GRAINS).join()).isTrue();
    partition().rotateMarks();
    scatter(8 * ResyncBitmapSegment.GRAINS);
    partition().dropMarks();
    Durably.mark(partition(), written.next(0));

    cutPower();

    assertThat(written.without(partition().marks()).size()).as("lost").isZero();
    assertThat(partition().marks().size())
        .isLessThanOrEqualTo(
            ResyncMarkBudget.KEPT_REGIONS * ResyncBitmapSegment.REGION_GRAINS + WRITES);
  }

  @Test
  void aPowerCutLeavesExactlyTheGrainsOfLoggedWrites() throws IOException {
    open(false);
    for (int grain = 5; grain < 3 * ResyncBitmapSegment.GRAINS; grain += 1000) {
      partition().mark(grain, 1, (first, count) -> true, ReplicaMetadata.Writer.LOGGED);
      written.add(grain, grain + 1);
    }
    ledger.loggedMarks().save();

    cutPower();

    assertThat(partition().marks().stream().toArray()).isEqualTo(written.stream().toArray());
  }

  @Test
  void anIdlePartitionLeavesItsRegionsToOthers() throws IOException {
    open(false);
    scatter(1 << 30);
    clear();

    rest();

    ReplicaMetadata other = ledger.volume(VOLUME, 2).partition(1);
    Durably.mark(other, ResyncBitmapSegment.GRAINS);
    assertThat(other.mark(ResyncBitmapSegment.GRAINS + 1, 1)).as("without waiting").isTrue();
    cutPower();
    assertThat(partition().marks().size()).isZero();
  }

  @Test
  void anIdlePartitionKeepsTheMarksThatWereNotCleared() throws IOException {
    open(false);
    scatter(1 << 30);

    rest();
    cutPower();

    assertOnlyTheSpareRegionsAreAdded();
  }

  @Test
  void anIdlePartitionKeepsRegionsThatNobodyLacks() throws IOException {
    open(false);
    Durably.mark(partition(), ResyncBitmapSegment.GRAINS);
    clear();

    rest();

    assertThat(partition().mark(ResyncBitmapSegment.GRAINS, 1)).as("without waiting").isTrue();
  }

  @Test
  void aPartitionInUseKeepsItsRegions() throws IOException {
    open(false);
    Durably.mark(partition(), ResyncBitmapSegment.GRAINS);
    scatter(1 << 30);
    clear();

    ledger.releaseIdleRegions();

    assertThat(partition().mark(ResyncBitmapSegment.GRAINS, 1)).as("without waiting").isTrue();
  }

  @Test
  void aWriteToAReleasedRegionWaitsAgain() throws IOException {
    open(false);
    Durably.mark(partition(), ResyncBitmapSegment.GRAINS);
    scatter(1 << 30);
    clear();

    rest();

    assertThat(partition().mark(ResyncBitmapSegment.GRAINS, 1)).as("without waiting").isFalse();
  }

  @Test
  void aStreamRarelyWaitsThoughNoRegionIsSpare() throws IOException {
    open(false);
    scatter(1 << 30);
    int waits = 0;

    for (int grain = 0; grain < ResyncBitmapSegment.GRAINS; grain += 16) {
      waits += partition().mark(grain, 16) ? 0 : 1;
      Durably.mark(partition(), grain);
    }

    assertThat(waits).as("of 1,024 writes").isBetween(1, 32);
  }

  @Test
  void scatteredFirstWritesRarelyWait() throws IOException {
    open(false);

    assertThat(writeFirst(64 * ResyncBitmapSegment.GRAINS, new GrainSet()))
        .as("of 200")
        .isLessThan(ResyncMarkBudget.SPARE_REGIONS + 10);
  }

  @Test
  void afterFirstWritesAPowerCutLeavesNoOldDataToCompare() throws IOException {
    open(false);
    GrainSet old = new GrainSet();
    for (int region = 0; region < 8 * ResyncBitmapSegment.REGIONS; region += 2) {
      old.add(
          region * ResyncBitmapSegment.REGION_GRAINS,
          (region + 1) * ResyncBitmapSegment.REGION_GRAINS);
    }
    writeFirst(8 * ResyncBitmapSegment.GRAINS, old);

    cutPower();

    assertThat(written.without(partition().marks()).size()).as("lost").isZero();
    assertThat(partition().marks().within(old).size()).isLessThanOrEqualTo(SPARE_GRAINS + WRITES);
  }

  @Test
  void aClearingTurnsEmptyRegionsIntoTheirGrains() throws IOException {
    open(false);
    writeFirst(8 * ResyncBitmapSegment.GRAINS, new GrainSet());
    partition().dropMarks();
    Durably.mark(partition(), 9 * ResyncBitmapSegment.GRAINS);

    cutPower();

    assertThat(written.without(partition().marks()).size()).as("lost").isZero();
    assertThat(partition().marks().size()).isLessThanOrEqualTo(SPARE_GRAINS + WRITES);
  }

  /** Scatters writes over a partition that has only the old data. Returns how many had to wait. */
  private int writeFirst(int grains, GrainSet old) {
    GrainSet data = old.copy();
    ReplicaMetadata.Allocation allocation =
        (first, count) -> data.next(first) < 0 || data.next(first) >= first + count;
    int waits = 0;
    for (int grain : new Random(1).ints(WRITES, 0, grains).toArray()) {
      waits += partition().mark(grain, 1, allocation, ReplicaMetadata.Writer.UNLOGGED) ? 0 : 1;
      Durably.mark(partition(), grain);
      data.add(grain, grain + 1);
      written.add(grain, grain + 1);
    }
    return waits;
  }

  @Test
  void aSmallVolumeWaitsOnlyOnceForEachPartition() throws IOException {
    open(false);
    LineageMetadata volume = ledger.volume(VOLUME, 64);
    for (int number = 0; number < 64; number++) {
      Durably.mark(volume.partition(number), 0);
    }

    for (int number = 0; number < 64; number++) {
      volume.partition(number).rotateMarks();
      volume.partition(number).dropMarks();
      assertThat(volume.partition(number).mark(1, 1)).isTrue();
    }
  }

  @Test
  void aGrainIsNotWritableBeforeItsPageIsSynced() throws IOException {
    open(false);
    scatter(1 << 30);
    int grain = written.stream().max().orElseThrow() ^ 1024;
    Durably.mark(partition(), grain);
    files.areSyncsFailing = true;

    assertThat(Durably.marking(partition(), grain ^ 1, 1).join()).isFalse();
    assertThat(partition().mark(grain ^ 1, 1)).isFalse();
  }

  @Test
  void pagesAreNotBelievedAfterARunOfAnEarlierVersion() throws IOException {
    open(false);
    scatter(ResyncBitmapSegment.GRAINS);
    ledger.close();
    ReplicaMetadataFiles tables = ReplicaMetadataFiles.open(files, Path.of("ledger"), "store");
    tables.run().read((row, content) -> {});
    tables.note(new RunRow(RunRow.State.RUNNING, RunRow.running("boot 0").boot(), true, false));

    cutPower();

    assertThat(partition().marks().size()).isEqualTo(ResyncBitmapSegment.GRAINS);
  }

  private void assertOnlyTheSpareRegionsAreAdded() {
    assertThat(written.without(partition().marks()).size()).as("lost").isZero();
    assertThat(partition().marks().size()).isLessThanOrEqualTo(SPARE_GRAINS + WRITES);
  }

  private void clear() {
    partition().rotateMarks();
    partition().dropMarks();
  }

  private void rest() {
    ledger.releaseIdleRegions();
    ledger.releaseIdleRegions();
  }

  private void scatter(int grains) {
    Random random = new Random(1);
    for (int write = 0; write < WRITES; write++) {
      int grain = random.nextInt(grains);
      Durably.mark(partition(), grain);
      written.add(grain, grain + 1);
    }
  }

  private void cutPower() throws IOException {
    ledger.close();
    files.cutPower(new Random(2));
    boot++;
    open(true);
  }

  private void open(boolean hasLostWrites) throws IOException {
    ledger =
        ReplicaMetadataStore.open(
            files,
            Path.of("ledger"),
            new ReplicaMetadataStore.Store(
                "store", Set.of(VOLUME), () -> true, hasLostWrites, Wait.UNCOUNTED),
            "boot " + boot);
  }

  private ReplicaMetadata partition() {
    return ledger.volume(VOLUME, 1).partition(0);
  }
}
