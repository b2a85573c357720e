package io.sandrift.server.replication.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.logged.WritePath;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real stores, and records in memory. */
@Tag("S12")
@Tag("gate")
class DisksTest {
  private static final ServerId SELF = new ServerId("a");
  private static final int UNIT = 1 << 20;
  private static final VolumeId ID = new VolumeId(new UUID(1, 1));
  private static final LineageSpec SPEC =
      new LineageSpec(
          ID,
          new VolumeName("db"),
          new VolumeName("db"),
          false,
          4L * UNIT,
          UNIT,
          2,
          1,
          1,
          "",
          Locality.STRIPED);
  private static final PartitionMap MAP =
      new PartitionMap(ID, 0, Collections.nCopies(2, PartitionState.first(List.of(SELF))));

  /** Both partitions wait for a recovery. */
  private static final PartitionMap WAITING =
      new PartitionMap(
          ID, 1, Collections.nCopies(2, RestoreDetection.RULES.withoutOldCopy(MAP.entry(0), SELF)));

  /** Only another server is in sync. */
  private static final PartitionMap BEHIND =
      new PartitionMap(
          ID,
          1,
          Collections.nCopies(
              2, PartitionState.first(List.of(new ServerId("b"), SELF)).without(Set.of(SELF))));

  @TempDir private Path directory;
  private final Map<VolumeId, Locations> saved = new HashMap<>();
  private final Map<VolumeId, Locations> inZooKeeper = new HashMap<>();
  private boolean losesAnswers;
  private final List<Disk> opened = new ArrayList<>();
  private final Set<Integer> givenUp = new HashSet<>();
  private Disks disks;

  private final LocationRecords records =
      new LocationRecords() {
        @Override
        public boolean hasAddedDisks() {
          return true;
        }

        @Override
        public Set<Integer> disks() {
          return Set.of(0, 1, 2);
        }

        @Override
        public boolean takesCopies(int disk) {
          return disk > 0;
        }

        @Override
        public boolean isAbandoned(int disk) {
          return givenUp.contains(disk);
        }

        @Override
        public Optional<Locations> find(VolumeId lineage) {
          return Optional.ofNullable(saved.get(lineage));
        }

        @Override
        public Set<VolumeId> lineages() {
          return saved.keySet();
        }

        @Override
        public void save(VolumeId lineage, Locations locations) {
          inZooKeeper.put(lineage, locations);
          if (losesAnswers) {
            throw new UnavailableException("the connection was lost");
          }
          saved.put(lineage, locations);
        }

        @Override
        public void delete(VolumeId lineage) {
          saved.remove(lineage);
        }
      };

  @BeforeEach
  void openWithTheSecondAddedDiskMissing() throws Exception {
    for (int number = 0; number < 3; number++) {
      Path path = directory.resolve("d" + number);
      opened.add(Disk.open(number, path, new StoreOptions(0, 0, 2)));
    }
    disks = new Disks(SELF, opened.get(0), records, (spec, map, all) -> all, any -> 0);
    disks.add(opened.get(1));
  }

  @AfterEach
  void close() {
    disks.first().stop();
    for (Disk disk : opened) {
      disk.stop();
      disk.store().close();
      disk.ledger().close();
    }
  }

  @Test
  void writesStayCountedWhenTheirDiskIsRemoved() throws Exception {
    run(open(1, 2), BlockRequest.Operation.WRITE, 0, new byte[512]);

    disks.remove(opened.get(1));

    assertThat(disks.writes(WritePath.CACHED_SMALL)).isEqualTo(1);
  }

  @Test
  void aMissingLocationRefusesReadsAndFlushesWhileTheOtherServes() throws Exception {
    DiskRouter lineage = open(1, 2);

    assertThat(run(lineage, BlockRequest.Operation.READ, 0, new byte[512])).isEqualTo(IoStatus.OK);
    assertThat(run(lineage, BlockRequest.Operation.READ, 1, new byte[512]))
        .isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(run(lineage, BlockRequest.Operation.FLUSH, 0, new byte[0]))
        .isEqualTo(IoStatus.UNAVAILABLE);
  }

  @Test
  void unitsOfAMissingLocationCountAsAllocated() throws Exception {
    CompletableFuture<BitSet> found = new CompletableFuture<>();

    open(1, 2)
        .submit(
            new BlockRequest(
                BlockRequest.Operation.ALLOCATION,
                0,
                0,
                4,
                (request, status) -> found.complete(request.allocated())));

    assertThat(found.get(1, TimeUnit.MINUTES).stream()).containsExactly(1, 3);
  }

  @Test
  void aSurveyFailsWithoutOneOfItsLocations() throws Exception {
    DiskRouter lineage = open(1, 2);

    assertThatThrownBy(() -> lineage.queryLocations(List.of(0, 1), (store, units) -> true))
        .hasMessageContaining("missing");
  }

  @Test
  void aMissingDiskMayHaveAnyLineage() {
    assertThat(disks.lacksStoreOf(ID)).isTrue();
    disks.add(opened.get(2));
    assertThat(disks.lacksStoreOf(ID)).isFalse();
  }

  @Test
  void aLineageFromBeforeTheDisksStaysInTheDataDirectory() throws Exception {
    opened.get(0).store().replica(ID, UNIT);

    assertThat(disks.open(SPEC, MAP).location(1).disk().isFirst()).isTrue();
    assertThat(saved).isEmpty();
  }

  @Test
  @Tag("D3")
  void eachDiskGetsItsShareOfThePrimaries() throws Exception {
    disks.add(opened.get(2));
    ServerId other = new ServerId("b");
    List<PartitionState> entries =
        IntStream.range(0, 16)
            .mapToObj(
                p -> PartitionState.first(p % 2 == 0 ? List.of(SELF, other) : List.of(other, SELF)))
            .toList();
    LineageSpec wide =
        new LineageSpec(
            ID, SPEC.name(), SPEC.name(), false, 16L * UNIT, UNIT, 16, 2, 1, "", Locality.STRIPED);

    DiskRouter lineage = disks.open(wide, new PartitionMap(ID, 0, entries));

    assertThat(IntStream.range(0, 8).filter(led -> lineage.diskOf(2 * led) == 1))
        .hasSizeBetween(3, 5);
  }

  @Test
  void aNewLocationLosesItsLeftovers() throws Exception {
    run(opened.get(1).store().replica(ID, UNIT), BlockRequest.Operation.WRITE, 1, new byte[] {7});
    byte[] read = {1};

    run(open(1, Locations.NONE), BlockRequest.Operation.READ, 1, read);

    assertThat(read).containsExactly(0);
  }

  @Test
  void aRecoveryWaitsWhileAnyDiskIsMissing() throws Exception {
    open(1, 1);
    assertThat(disks.mayBeElsewhere(SPEC, 0, MAP.entry(0))).isFalse();
    assertThat(disks.mayBeElsewhere(SPEC, 0, WAITING.entry(0))).isTrue();

    disks.add(opened.get(2));

    assertThat(disks.mayBeElsewhere(SPEC, 0, WAITING.entry(0))).isFalse();
  }

  @Test
  void aRecoveryWaitsUntilALateDiskHasBecomeTheLocation() throws Exception {
    DiskRouter lineage = open(1, 1);
    storeOldCopy(opened.get(2), 1);
    disks.add(opened.get(2));
    assertThat(disks.mayBeElsewhere(SPEC, 1, WAITING.entry(1))).isTrue();

    disks.changeLocations(lineage, Map.of(1, Locations.NONE));
    assertThat(disks.mayBeElsewhere(SPEC, 1, WAITING.entry(1))).isTrue();

    disks.place(SPEC, WAITING);
    assertThat(disks.mayBeElsewhere(SPEC, 1, WAITING.entry(1))).isFalse();
    assertThat(lineage.diskOf(1)).isEqualTo(2);
  }

  @Test
  void aRecoveryDoesNotWaitForADiskThatWasGivenUp() throws Exception {
    open(1, 1);

    givenUp.add(2);

    assertThat(disks.mayBeElsewhere(SPEC, 0, WAITING.entry(0))).isFalse();
  }

  @Test
  void aDrainDoesNotEraseTheMovedCopyOnALateDisk() throws Exception {
    DiskRouter lineage = open(1, 1);
    lineage.follow(WAITING);
    storeOldCopy(opened.get(2), 1);
    disks.add(opened.get(2));

    assertThatThrownBy(() -> disks.prepare(lineage, opened.get(2), List.of(1)))
        .hasMessageContaining("on another disk");
    assertThat(opened.get(2).store().allocatedBytes(ID)).isPositive();
  }

  @Test
  void aMovedCopyOfALineageFromBeforeTheDisksIsFound() throws Exception {
    opened.get(0).store().replica(ID, UNIT);
    storeOldCopy(opened.get(1), 1);
    disks.add(opened.get(2));

    DiskRouter lineage = disks.open(SPEC, WAITING);

    assertThat(lineage.locations().toList()).containsExactly(Disk.FIRST, 1);
  }

  @Test
  void aMovedCopyThatWasTrimmedWinsAgainstItsLargerSource() throws Exception {
    disks.add(opened.get(2));
    DiskRouter lineage = open(1, 1);
    storeOldCopy(opened.get(1), 1);
    disks.prepare(lineage, opened.get(2), List.of(1));
    disks.changeLocations(lineage, Map.of(1, 2));

    assertThat(reopenWithTheFirstRecord().diskOf(1)).isEqualTo(2);
  }

  @Test
  void anInterruptedMoveLosesAgainstItsTrimmedSource() throws Exception {
    disks.add(opened.get(2));
    disks.prepare(open(1, 1), opened.get(2), List.of(1));
    storeOldCopy(opened.get(2), 1);

    assertThat(reopenWithTheFirstRecord().diskOf(1)).isEqualTo(1);
  }

  @Test
  void leftoversWithoutANumberOrARecordLoseAgainstASmallerRestoredLocation() throws Exception {
    disks.add(opened.get(2));
    storeOldCopy(opened.get(1), 1);
    for (int unit : List.of(1, 3)) {
      run(
          opened.get(2).store().replica(ID, UNIT),
          BlockRequest.Operation.WRITE,
          unit,
          new byte[] {7});
    }

    assertThat(reopenWithTheFirstRecord().diskOf(1)).isEqualTo(1);
  }

  @Test
  void aMoveThatWasRecordedJustBeforeACrashGetsItsNumberAtTheNextOpening() throws Exception {
    disks.add(opened.get(2));
    disks.prepare(open(1, 1), opened.get(2), List.of(1));
    storeOldCopy(opened.get(1), 1);
    disks.close(ID);
    saved.put(ID, Locations.of(List.of(1, 2), 1));
    disks.open(SPEC, MAP);

    assertThat(reopenWithTheFirstRecord().diskOf(1)).isEqualTo(2);
  }

  @Test
  void aCopyThatWasRebuiltWinsAgainstTheDiskThatWasAway() throws Exception {
    opened.get(2).store().replica(ID, UNIT);
    opened.get(2).ledger().volume(ID, 2).saveMove(1, 5).get(1, TimeUnit.MINUTES);
    saved.put(ID, Locations.of(List.of(1, 2), 5));
    disks.changeLocations(disks.open(SPEC, MAP), Map.of(1, Locations.NONE));
    disks.place(SPEC, MAP);
    disks.add(opened.get(2));

    assertThat(disks.chooseLocation(SPEC, 1, WAITING.entry(1))).isEqualTo(1);
  }

  @Test
  void aLocationThatWasRebuiltAfterARecoveryPassesTheOneOfTheDroppedHistory() throws Exception {
    disks.add(opened.get(2));
    DiskRouter lineage = open(1, 1);
    disks.prepare(lineage, opened.get(2), List.of(1));
    disks.changeLocations(lineage, Map.of(1, 2));
    disks.close(ID);
    open(1, 1);

    assertThat(disks.chooseLocation(SPEC, 1, WAITING.entry(1))).isEqualTo(1);
  }

  @Test
  void aReplicaOutsideItsSetKeepsTheCopyThatAnOldCatalogDoesNotKnow() throws Exception {
    moveAndDoubt();
    byte[] read = {0};

    run(reopenWithTheFirstRecord(BEHIND), BlockRequest.Operation.READ, 1, read);

    assertThat(read).containsExactly(7);
  }

  @Test
  void aLocationThatHasCaughtUpSinceIsNotLeftForAnOldCopy() throws Exception {
    moveAndDoubt();
    saveRecord(opened.get(1), 1, new ReplicaRecord(9, 9, false));

    assertThat(reopenWithTheFirstRecord(BEHIND).diskOf(1)).isEqualTo(1);
  }

  @Test
  void aMemberOfItsSetIsNotLeftForAnOldCopy() throws Exception {
    moveAndDoubt();

    assertThat(reopenWithTheFirstRecord(MAP).diskOf(1)).isEqualTo(1);
  }

  @Test
  void aReplicaWhoseRecordedDiskWasRemovedKeepsItsOldCopy() throws Exception {
    moveAndDoubt();
    disks.close(ID);
    saved.put(ID, Locations.of(List.of(1, Locations.NONE), 0));
    byte[] read = {0};

    run(disks.open(SPEC, BEHIND), BlockRequest.Operation.READ, 1, read);

    assertThat(read).containsExactly(7);
  }

  @Test
  void aFailedCorrectionIsTakenBackBeforeTheRecordedLocationIsUsed() throws Exception {
    moveAndDoubt();
    losesAnswers = true;
    assertThatThrownBy(() -> reopenWithTheFirstRecord(BEHIND))
        .isInstanceOf(UnavailableException.class);
    losesAnswers = false;
    disks.setState(opened.get(2), Disk.State.GONE);

    assertThat(disks.open(SPEC, BEHIND).diskOf(1)).isEqualTo(1);
    assertThat(inZooKeeper.get(ID).diskOf(1)).isEqualTo(1);
  }

  @Test
  void ofTwoCopiesOfUnknownAgeTheOneThatWasMovedLastIsUsed() throws Exception {
    moveAndDoubt();
    storeOldCopy(opened.get(1), 1);

    assertThat(reopenWithTheFirstRecord(BEHIND).diskOf(1)).isEqualTo(2);
  }

  @Test
  void anOldLocationGetsNoNumberThatWouldHideTheCopyOnADiskThatIsAway() throws Exception {
    moveAndDoubt();
    storeOldCopy(opened.get(1), 1);
    disks.setState(opened.get(2), Disk.State.HUNG);
    reopenWithTheFirstRecord(BEHIND);
    assertThat(disks.mayBeOnAbsentDisk(SPEC, 1, BEHIND.entry(1))).isTrue();

    disks.setState(opened.get(2), Disk.State.WORKING);
    disks.reopenLocations();

    assertThat(disks.chooseLocation(SPEC, 1, BEHIND.entry(1))).isEqualTo(2);
  }

  @Test
  void aCopyThatARecoveryHasNotSeenIsNeitherErasedNorMovedOver() throws Exception {
    moveAndDoubt();
    PartitionState recovered = MAP.entry(1).afterLoss(List.of(SELF));

    DiskRouter lineage =
        reopenWithTheFirstRecord(new PartitionMap(ID, 2, List.of(recovered, recovered)));
    disks.changeLocations(lineage, Map.of());

    assertThatThrownBy(() -> disks.eraseOrphan(SPEC, 1, recovered, opened.get(2)))
        .hasMessageContaining("may be needed");
    assertThatThrownBy(() -> disks.prepare(lineage, opened.get(2), List.of(1)))
        .hasMessageContaining("may be needed");
    assertThat(opened.get(2).store().allocatedBytes(ID)).isPositive();
  }

  private void moveAndDoubt() throws Exception {
    disks.add(opened.get(2));
    DiskRouter lineage = open(1, 1);
    disks.prepare(lineage, opened.get(2), List.of(1));
    disks.changeLocations(lineage, Map.of(1, 2));
    storeOldCopy(opened.get(2), 1);
  }

  private DiskRouter reopenWithTheFirstRecord() throws StoreException {
    return reopenWithTheFirstRecord(WAITING);
  }

  private DiskRouter reopenWithTheFirstRecord(PartitionMap map) throws StoreException {
    disks.close(ID);
    saved.put(ID, Locations.of(List.of(1, 1), 0));
    return disks.open(SPEC, map);
  }

  private static void storeOldCopy(Disk disk, int partition) throws Exception {
    run(disk.store().replica(ID, UNIT), BlockRequest.Operation.WRITE, partition, new byte[] {7});
    saveRecord(disk, partition, RestoreDetection.OLD_COPY);
  }

  private static void saveRecord(Disk disk, int partition, ReplicaRecord record) throws Exception {
    CompletableFuture<Boolean> isSaved = new CompletableFuture<>();
    disk.ledger()
        .volume(ID, SPEC.partitions())
        .partition(partition)
        .save(record, () -> isSaved.complete(true));
    isSaved.get(1, TimeUnit.MINUTES);
  }

  @Test
  void dataWithoutARecordAreNeitherServedNorErased() throws Exception {
    run(opened.get(1).store().replica(ID, UNIT), BlockRequest.Operation.WRITE, 1, new byte[] {7});

    assertThatThrownBy(() -> disks.open(SPEC, MAP)).hasMessageContaining("nothing was changed");
    assertThat(disks.allocatedBytes(ID)).isPositive();
  }

  @Test
  void aDiskWithDataIsInUseUnlessARecordSaysOtherwise() throws Exception {
    run(opened.get(1).store().replica(ID, UNIT), BlockRequest.Operation.WRITE, 1, new byte[] {7});

    assertThat(disks.isUnused(1)).isFalse();
    saved.put(ID, Locations.UNREADABLE);
    assertThat(disks.isUnused(1)).isFalse();
    saved.put(ID, Locations.of(List.of(2, 2), 0));
    assertThat(disks.isUnused(1)).isTrue();
  }

  @Test
  void aLocationIsNeverErasedAsALeftover() throws Exception {
    run(open(1, 1), BlockRequest.Operation.WRITE, 0, new byte[] {7});

    assertThatThrownBy(() -> disks.eraseOrphan(SPEC, 0, MAP.entry(0), opened.get(1)))
        .isInstanceOf(StoreException.class);
    assertThat(disks.allocatedBytes(ID)).isPositive();
  }

  private DiskRouter open(Integer... locations) throws StoreException {
    saved.put(ID, Locations.of(List.of(locations), 0));
    return disks.open(SPEC, MAP);
  }

  private static IoStatus run(
      Stage stage, BlockRequest.Operation operation, long unit, byte[] bytes) throws Exception {
    ByteBuf buffer = Unpooled.directBuffer(512).writeZero(512).setBytes(0, bytes);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    stage.submit(
        new BlockRequest(
            operation, unit, 0, buffer, 0, 512, (request, status) -> ended.complete(status)));
    IoStatus status = ended.get(1, TimeUnit.MINUTES);
    buffer.getBytes(0, bytes).release();
    return status;
  }
}
