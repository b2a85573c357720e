package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.NameIndex;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.schedule.Schedule;
import io.sandrift.volume.schedule.Schedules;
import io.sandrift.volume.schedule.TimeOfDay;
import io.sandrift.volume.schedule.VolumeSchedules;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Renaming, protection, the trash and kept snapshots, as ZooKeeper holds them. */
class VolumeLifeTest extends WithLineages {
  private static final VolumeName DB = new VolumeName("db");
  private static final VolumeName OLD = new VolumeName("old");
  private static final Duration DAY = Duration.ofDays(1);

  private VolumeTransitions transitions;

  @BeforeEach
  void connect() {
    transitions = new VolumeTransitions(zookeeper, () -> now);
  }

  @Test
  void aRenamedVolumeKeepsItsIdItsTargetAndItsReservations() throws Exception {
    String unit = reserve(db);
    Volume renamed = transitions.rename(db, OLD);
    assertThat(catalog.find(OLD)).contains(renamed);
    assertThat(catalog.find(DB)).isEmpty();
    assertThat(renamed.id()).isEqualTo(db.id());
    assertThat(renamed.targetName()).isEqualTo(db.targetName());
    assertThat(zookeeper.checkExists().forPath(unit)).isNotNull();
  }

  @Test
  void aVolumeStaysIfThePreconditionChangesBeforeItsTransaction() throws Exception {
    Precondition outdatedAtOnce = outdatedAtOnce();

    assertThatThrownBy(() -> transitions.onlyIf(outdatedAtOnce).trash(db, DAY, false, 0))
        .hasMessage("the condition has ended");

    assertThat(catalog.find(DB)).contains(db);
  }

  @Test
  void aVolumeKeepsItsSizeIfThePreconditionChangesBeforeItsTransaction() throws Exception {
    VolumeTransitions guarded = transitions.onlyIf(outdatedAtOnce());
    JsonNode growth = Json.MAPPER.createObjectNode().put("sizeBytes", 2 * db.sizeBytes());

    assertThatThrownBy(() -> guarded.setOwnProperties(db, growth))
        .hasMessage("the condition has ended");

    assertThat(catalog.find(DB)).contains(db);
  }

  @Test
  void aNewVolumeWithARenamedOnesNameGetsAnotherTarget() {
    transitions.rename(db, OLD);
    Volume second = catalog.create(spec("db")).volume();
    assertThat(catalog.find(DB)).contains(second);
    assertThat(second.targetName()).startsWith(db.targetName() + ".");
    assertThat(catalog.findByTarget(DB).orElseThrow().id()).isEqualTo(db.id());
  }

  @Test
  void aNewVolumeWithATrashedOnesNameGetsItsTarget() {
    transitions.trash(db, DAY, false, 0);
    Volume second = catalog.create(spec("db")).volume();
    assertThat(second.targetName()).isEqualTo(db.targetName());
    assertThat(catalog.findByTarget(DB)).contains(second);
  }

  @Test
  void aNameThatARenameHasTakenIsNotGivenToANewVolumeOrClone() {
    take("db:monday");
    Volume renamed = transitions.rename(catalog.create(spec("log")).volume(), OLD);
    assertThat(catalog.create(spec("old")).volume()).isEqualTo(renamed);
    assertThat(cloned("old")).isEqualTo(renamed);
  }

  @Test
  void aRenameToATakenNameIsRefused() {
    catalog.create(spec("old"));
    assertRefusal(VolumeRefusedException.Reason.NAME_TAKEN, () -> transitions.rename(db, OLD));
  }

  @Test
  void concurrentRenamesAndCreationsGiveANameToOneVolume() {
    for (int round = 0; round < 30; round++) {
      Volume volume = catalog.create(spec("from-" + round)).volume();
      VolumeSpec wanted = spec("to-" + round);
      CompletableFuture<?> rename =
          CompletableFuture.runAsync(() -> transitions.rename(volume, wanted.name()))
              .exceptionally(taken -> null);
      catalog.create(wanted);
      rename.join();
    }
    assertThat(catalog.list()).extracting(Volume::name).doesNotHaveDuplicates();
  }

  @Test
  void theMapOfARenamedVolumeIsFoundByItsFormerName() {
    transitions.rename(transitions.rename(db, OLD), new VolumeName("older"));
    assertThat(new PartitionMaps(zookeeper).find(OLD, db.id())).isPresent();
  }

  @Test
  void aRestoredVolumeHasItsSnapshotsAndSchedulesButNoReservations() throws Exception {
    take("db:monday");
    String unit = reserve(db);
    Schedules schedules = new Schedules(zookeeper);
    VolumeSchedules hourly =
        schedules.change(
            db,
            none ->
                none.replaced(
                    List.of(
                        Schedule.starting(Interval.parse("1h"), TimeOfDay.MIDNIGHT_UTC, 2, now))));
    Volume trashed = transitions.trash(db, DAY, false, 0);
    assertThat(schedules.all()).isEmpty();
    Volume restored = transitions.restore(trashed, DB);
    assertThat(restored.targetName()).isEqualTo(db.targetName());
    assertThat(lineage().snapshotsOf(db.id())).hasSize(1);
    assertThat(schedules.all()).containsExactly(hourly);
    assertThat(zookeeper.checkExists().forPath(unit)).isNull();
  }

  @Test
  void aPurgeThatWasDecidedBeforeARestoreIsRefused() {
    Volume trashed = transitions.trash(db, DAY, false, 0);
    Volume restored = transitions.restore(trashed, DB);
    assertRefusal(VolumeRefusedException.Reason.GONE, () -> transitions.purge(trashed, () -> {}));
    transitions.trash(restored, DAY, false, 0);
    assertRefusal(VolumeRefusedException.Reason.GONE, () -> transitions.purge(trashed, () -> {}));
    assertThat(catalog.isDeleted(db.id())).isFalse();
  }

  @Test
  void aPurgeLeavesANamesakeAloneAndNoEntryInTheIndex() {
    Volume trashed = transitions.trash(db, DAY, false, 0);
    Volume second = catalog.create(spec("db")).volume();
    transitions.purge(trashed, () -> {});
    transitions.purge(trashed, () -> {});
    assertThat(catalog.list()).containsExactly(second);
    transitions.purge(second, () -> {});
    assertThat(Znodes.children(zookeeper, NameIndex.NAMES)).isEmpty();
  }

  @Test
  void aProtectedVolumeIsNeitherDeletedNorRolledBackByACallerThatSawItUnprotected() {
    take("db:monday");
    transitions.protect(db, true);
    assertRefusal(
        VolumeRefusedException.Reason.PROTECTED, () -> transitions.trash(db, DAY, false, 0));
    assertRefusal(VolumeRefusedException.Reason.PROTECTED, () -> transitions.purge(db, () -> {}));
    assertRefusal(VolumeRefusedException.Reason.PROTECTED, () -> catalog.delete(DB));
    assertRefusal(
        VolumeRefusedException.Reason.PROTECTED, () -> lineages.rollback(MONDAY, any -> {}));
  }

  @Test
  void olderServersRefuseTheRecordsThatTheyWouldMisread() throws Exception {
    assertThat(formatOf(transitions.protect(db, true))).isEqualTo(3);
    assertThat(formatOf(transitions.protect(db, false))).isEqualTo(1);
    assertThat(formatOf(transitions.rename(db, OLD))).isEqualTo(3);
    assertThat(formatOf(transitions.rename(db, DB))).isEqualTo(1);
    assertThat(formatOf(transitions.trash(db, DAY, false, 0))).isEqualTo(3);
  }

  @Test
  void aReleasedVolumeKeepsNoDataButItsSnapshots() {
    take("db:monday");
    take("db:tuesday");
    Volume trashed = transitions.trash(db, DAY, true, 0);
    lineages.release(trashed);
    long tuesday = lineage().snapshot(db.id(), "tuesday").orElseThrow().number();
    assertThat(lineage().views().values()).noneMatch(view -> view.includes(0, tuesday));
    lineages.delete(new SnapshotName(trashed.name(), "monday"), (any, point) -> {});
    assertThat(lineage().points()).extracting(SnapshotPoint::name).containsExactly("tuesday");
    assertRefusal(VolumeRefusedException.Reason.GONE, () -> transitions.restore(trashed, DB));
  }

  @Test
  void aReleaseThatWasDecidedBeforeARestoreLeavesTheDataAlone() {
    take("db:monday");
    Volume trashed = transitions.trash(db, DAY, true, 0);
    transitions.restore(trashed, DB);
    Lineage before = lineage();
    assertRefusal(VolumeRefusedException.Reason.GONE, () -> lineages.release(trashed));
    assertThat(lineage()).isEqualTo(before);
  }

  @Test
  void aCloneOfAVolumeRemembersItAndLeavesNoSnapshot() {
    Volume clone =
        lineages
            .finishAsClone(
                begin("db:monday"),
                MONDAY,
                new NewClone(spec("test"), VolumeId.random(), CompanionZnodes.NONE))
            .volume();
    assertThat(catalog.find(clone.name()).orElseThrow().status().origin()).isEqualTo("db");
    assertThat(lineage().branchOf(clone.id())).isPresent();
    assertThat(lineage().points())
        .extracting(SnapshotPoint::state)
        .containsExactly(SnapshotPoint.State.NAMELESS);
  }

  @Test
  void theIndexCanBeRebuiltFromTheRecords() {
    transitions.rename(db, OLD);
    transitions.trash(catalog.create(spec("db")).volume(), DAY, false, 0);
    catalog.create(spec("db"));
    Map<String, byte[]> rebuilt = NameIndex.rebuilt(beneath(ZooKeeperVolumeCatalog.VOLUMES));
    assertThat(rebuilt).hasSameSizeAs(beneath(NameIndex.NAMES));
    beneath(NameIndex.NAMES)
        .forEach(entry -> assertThat(rebuilt.get(entry.getPath())).isEqualTo(entry.getData()));
  }

  private List<ChildData> beneath(String root) {
    return Znodes.read(
        zookeeper,
        Znodes.children(zookeeper, root).stream().map(child -> root + "/" + child).toList());
  }

  private String reserve(Volume volume) throws Exception {
    return zookeeper.create().forPath(ZooKeeperVolumeCatalog.unitPath(volume.key(), 0));
  }

  private int formatOf(Volume volume) throws Exception {
    return Json.MAPPER
        .readTree(zookeeper.getData().forPath(ZooKeeperVolumeCatalog.path(volume.key())))
        .path("format")
        .asInt();
  }

  private static void assertRefusal(VolumeRefusedException.Reason reason, Runnable change) {
    assertThatThrownBy(change::run)
        .isInstanceOfSatisfying(
            VolumeRefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }
}
