package io.sandrift.server.hosting.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.volumes.Clones;
import io.sandrift.server.hosting.trash.Trash;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.NewClone;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume "db" has the snapshot "monday". */
@Tag("S11")
class HoldsTest {
  private static final InstantSource CLOCK = InstantSource.system();
  private static final List<ServerId> SERVERS = List.of(new ServerId("a"), new ServerId("b"));
  private static final SnapshotName MONDAY = SnapshotName.parse("db:monday");

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final CatalogCache catalogCache = new CatalogCache(zookeeper);
  private final Lineages lineages = new Lineages(zookeeper, CLOCK);
  private final VolumeTransitions transitions = new VolumeTransitions(zookeeper, CLOCK);
  private final Holds holds = new Holds(catalogCache, lineages);
  private final VolumeId cloneId = VolumeId.randomOfSecondKind();
  private final SnapshotName helper = SnapshotName.parse("db:clone-" + cloneId);
  private final Trash trash =
      new Trash(
          transitions, lineages, catalogCache, Duration.ofDays(1), () -> {}, id -> {}, List::of);
  private boolean hasSession;
  private long nanos;
  private final AbandonedExports exports = new AbandonedExports(target -> !hasSession, () -> nanos);
  private Volume db;

  @BeforeEach
  void takeASnapshot() throws Exception {
    catalogCache.start();
    db = placed("db");
    take(MONDAY, "");
  }

  @AfterEach
  void close() {
    catalogCache.close();
  }

  @Test
  void aCloneHoldsItsOriginUntilThatIsCopied() {
    Volume clone = copy();
    assertThatThrownBy(this::deleteMonday).hasMessageContaining("held by clone 'copy'");

    transitions.changeCopy(clone, copy -> copy.at(copy.sizeBytes()));
    deleteMonday();
    assertThat(snapshots()).isEmpty();
  }

  @Test
  void aCloneThatHasJustReleasedItsOriginIsNotReportedAsFailed() {
    Volume asListed = copy();
    transitions.changeCopy(asListed, copy -> null);
    deleteMonday();
    assertThat(stateOfCopy(asListed)).isEqualTo("done");
  }

  @Test
  void aCloneWhoseOriginIsDeletedDespiteItsHoldIsReportedAsFailed() {
    Volume clone = copy();
    lineages.delete(MONDAY, (any, point) -> {});
    assertThat(stateOfCopy(clone)).isEqualTo("failed");
  }

  private String stateOfCopy(Volume clone) {
    catalogCache.catchUp();
    return new Clones(null, catalogCache, null, any -> {}, CLOCK)
        .copyOf(clone)
        .orElseThrow()
        .state()
        .text();
  }

  @Test
  void aCloneThatIsCreatedJustAfterTheCheckStopsTheDeletion() {
    assertThatThrownBy(
            () ->
                lineages.delete(
                    MONDAY,
                    (volume, point) -> {
                      holds.requireNone(volume, point, Hold::refusesDeletion);
                      copy();
                    }))
        .hasMessageContaining("held by clone 'copy'");
  }

  @Test
  void aCloneThatIsCreatedJustAfterTheCheckStopsAPurge() {
    assertThatThrownBy(
            () ->
                transitions.purge(
                    db,
                    () -> {
                      trash.requireUnheld(db);
                      copy();
                    }))
        .hasMessageContaining("held by clone 'copy'");
  }

  @Test
  void aVolumeWithAHeldSnapshotGoesNoFurtherThanTheTrash() {
    copy();
    assertThatThrownBy(() -> trash.delete(db, true, false)).hasMessageContaining("clone 'copy'");

    Volume deleted = trash.delete(db, false, false).orElseThrow();
    assertThatThrownBy(() -> trash.purge(deleted, "asked")).hasMessageContaining("clone 'copy'");
    assertThat(trash.unheld(trash.list())).isEmpty();
    assertThat(trash.purgeOldestIn(db.lineage())).isFalse();
  }

  @Test
  void aHelperSnapshotStaysExactlyAsLongAsItsClone() {
    Volume clone =
        lineages
            .copy(
                lineages.begin(List.of(helper), "", any -> {}),
                helper,
                new NewClone(spec("copy"), cloneId, CompanionZnodes.NONE))
            .volume();
    sweep();
    assertThat(snapshots()).contains(helper.name());

    transitions.purge(clone, () -> {});
    sweep();
    assertThat(snapshots()).containsExactly("monday");
  }

  @Test
  void aCloneWhoseNameIsTakenLeavesNoHelperSnapshot() {
    lineages.copy(
        lineages.begin(List.of(helper), "", any -> {}),
        helper,
        new NewClone(spec("db"), cloneId, CompanionZnodes.NONE));
    assertThat(lineages.read(db.id()).points())
        .extracting(SnapshotPoint::name)
        .containsExactly("monday");
  }

  @Test
  void theSweeperLeavesUsersSnapshotsWithSimilarNames() {
    take(SnapshotName.parse("db:clone-" + UUID.randomUUID()), "");
    take(SnapshotName.parse("db:clone-" + db.id()), "");
    take(SnapshotName.parse("db:backup-1"), "");
    take(SnapshotName.parse("db:backup-2"), Holds.BACKUP);
    sweep();
    assertThat(snapshots()).hasSize(4).doesNotContain("backup-2");
  }

  @Test
  void theSweeperAsksZooKeeperBeforeItDeletes() {
    holds.add(
        (volume, point, isFresh) -> isFresh ? List.of(new Hold(Hold.Kind.BASE, "t")) : List.of());
    take(SnapshotName.parse("db:backup-1"), Holds.BACKUP);
    sweep();
    assertThat(snapshots()).contains("backup-1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSweeperDeletesTheSnapshotOfAKilledExport(boolean isPublished) {
    takeForExport(isPublished);

    sweepUntilTheTimeout();

    assertThat(snapshots()).containsExactly("monday");
  }

  @Test
  void anExportThatHasLoggedInAgainKeepsItsSnapshot() {
    takeForExport(true);
    sweep();
    hasSession = true;
    sweepUntilTheTimeout();

    hasSession = false;
    sweep();

    assertThat(snapshots()).hasSize(2);
  }

  private void takeForExport(boolean isPublished) {
    SnapshotName name = SnapshotName.forExport(db.name());
    take(name, "");
    lineages.publish(name, isPublished);
  }

  private void sweepUntilTheTimeout() {
    sweep();
    nanos += AbandonedExports.TIMEOUT.toNanos();
    sweep();
  }

  private void sweep() {
    try (SnapshotSweeper sweeper =
        new SnapshotSweeper(holds, exports, catalogCache, SERVERS.get(0), List::of)) {
      sweeper.sweep();
    }
  }

  private Volume copy() {
    return lineages
        .copy(null, MONDAY, new NewClone(spec("copy"), cloneId, CompanionZnodes.NONE))
        .volume();
  }

  private void deleteMonday() {
    holds.delete(MONDAY);
  }

  private void take(SnapshotName name, String schedule) {
    lineages.finish(lineages.begin(List.of(name), schedule, any -> {}), Labels.NONE);
  }

  private List<String> snapshots() {
    return lineages.read(db.id()).snapshotsOf(db.id()).stream().map(SnapshotPoint::name).toList();
  }

  private Volume placed(String name) {
    Volume volume = new ZooKeeperVolumeCatalog(zookeeper, CLOCK).create(spec(name)).volume();
    new PartitionMaps(zookeeper)
        .findOrPlace(
            LineageSpec.of(volume),
            () -> Collections.nCopies(volume.fixed().partitions(), PartitionState.first(SERVERS)));
    return volume;
  }

  private static VolumeSpec spec(String name) {
    return VolumeSpec.of(new VolumeName(name), 1 << 20);
  }

  @Test
  void aClonesSideRecordsAreMadeInItsTransaction() throws Exception {
    CompanionZnodes records = id -> List.of(zookeeper.transactionOp().create().forPath("/" + id));
    Volume linked =
        lineages
            .clone(MONDAY, new NewClone(spec("linked"), VolumeId.randomOfSecondKind(), records))
            .volume();
    Volume copy =
        lineages.copy(null, MONDAY, new NewClone(spec("copy"), cloneId, records)).volume();

    for (Volume clone : List.of(linked, copy)) {
      assertThat(zookeeper.checkExists().forPath("/" + clone.id()).getCzxid())
          .isEqualTo(
              zookeeper.checkExists().forPath(ZooKeeperVolumeCatalog.path(clone.key())).getCzxid());
    }
  }
}
