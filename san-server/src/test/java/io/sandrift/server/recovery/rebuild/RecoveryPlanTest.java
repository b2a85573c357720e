package io.sandrift.server.recovery.rebuild;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.CatalogPaths;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.server.recovery.rebuild.RecoveryPreview.ServerState;
import io.sandrift.server.recovery.rebuild.RecoveryPreview.VolumeState;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.server.scsi.unit.UnitState;
import io.sandrift.server.scsi.unit.UnitStateCodec;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The copies are read from a real catalog, as it changes. Their times are the test's own. */
@Tag("S12")
class RecoveryPlanTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ClusterIdentity IDENTITY = new ClusterIdentity(new UUID(1, 2), 1, 0);
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final VolumeName DB = new VolumeName("db");

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final VolumeCatalog catalog =
      new ZooKeeperVolumeCatalog(zookeeper, InstantSource.system());
  private final PartitionMaps maps = new PartitionMaps(zookeeper);
  private SavedCatalog first;

  @BeforeEach
  void createAVolumeOnBothServers() throws Exception {
    for (ServerId server : List.of(A, B)) {
      zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/" + server);
    }
    create("db", A, B);
    first = copy();
  }

  @Test
  void theNewestSetWinsWhicheverServerHasIt() throws Exception {
    setOfDb(B);

    recover(plan(Set.of(), ahead(A, first), ahead(B, copy())));

    assertThat(entryOfDb().inSync()).containsExactly(B);
    assertThat(entryOfDb().epoch()).isGreaterThan(RestoreDetection.RECOVERY_INCREMENT);
  }

  @Test
  void aMapThatLagsInTheNewestCopyIsTakenFromAnother() throws Exception {
    setOfDb(B);
    SavedCatalog withMap = copy();
    create("later", A);
    SavedCatalog lagging = copy();
    first
        .beneath(ZooKeeperVolumeCatalog.MAPS)
        .forEach(map -> lagging.znodes().put(map.path(), map));

    recover(plan(Set.of(), ahead(A, lagging), ahead(B, withMap)));

    assertThat(entryOfDb().inSync()).containsExactly(B);
    assertThat(catalog.keys()).hasSize(2);
  }

  @Test
  void aDeletedVolumeStaysDeletedThoughAStaleServerListsIt() throws Exception {
    catalog.delete(DB);

    assertThat(plan(Set.of(), ahead(A, first), ahead(B, copy())).outlook().volumes()).isEmpty();
  }

  @Test
  void aMissingServerIsAnObstacle() {
    assertThat(plan(Set.of(), ahead(A, first)).outlook().obstacle()).contains("--is-off b");
  }

  @Test
  void aWitnessMayBeNamedAsOff() {
    assertThat(plan(Set.of(B, new ServerId("witness")), ahead(A, first)).outlook().obstacle())
        .isEmpty();
  }

  @Test
  void aMistypedNameLeavesItsServerMissing() {
    assertThat(plan(Set.of(new ServerId("bb")), ahead(A, first)).outlook().obstacle())
        .contains("no answer from b;");
  }

  @Test
  void aServerThatAnswersCannotBeOff() {
    assertThat(plan(Set.of(B), ahead(A, first), ahead(B, first)).outlook().obstacle())
        .contains("--is-off names b");
  }

  @Test
  void aServerThatIsOffLeavesOnlyItsOwnVolumesUndecided() {
    create("mine", A);

    RecoveryPreview outlook = plan(Set.of(B), ahead(A, copy())).outlook();

    assertThat(outlook.obstacle()).isEmpty();
    assertThat(outlook.atRisk()).containsExactly(DB);
  }

  @Test
  void aDiskThatIsBehindItsKnownCounterIsGivenUp() throws Exception {
    SavedCatalog knowing =
        new SavedCatalog(
            IDENTITY, first.zxid(), first.seenMillis(), Map.of(B, 9L), first.znodes(), List.of());

    RecoveryPlan plan = plan(Set.of(), ahead(A, knowing), ahead(B, first));
    recover(plan);

    assertThat(plan.outlook().servers()).containsEntry(B, ServerState.OLD_DISK);
    assertThat(plan.counters().get(B)).isGreaterThan(9);
    assertThat(entryOfDb().inSync()).containsExactly(A);
  }

  @Test
  void aVolumeMadeInTheOldZooKeeperIsKeptUnderAFreeName() throws Exception {
    Volume lost = create("new", A);
    SavedCatalog newest = copy();
    zookeeper.delete().deletingChildrenIfNeeded().forPath(ZooKeeperVolumeCatalog.path(lost.name()));
    Volume namesake = create("new", B);

    recover(plan(Set.of(), ahead(A, newest), agreeing(B, after(newest))));

    assertThat(catalog.find(lost.name()).orElseThrow().id()).isEqualTo(lost.id());
    assertThat(catalog.list())
        .filteredOn(volume -> volume.id().equals(namesake.id()))
        .singleElement()
        .satisfies(volume -> assertThat(volume.name().value()).startsWith("new-"));
  }

  @Test
  void aSetChangedInTheOldZooKeeperLosesDespiteItsHigherTransactionId() throws Exception {
    setOfDb(A);
    SavedCatalog newest = copy();
    setOfDb(B);

    RecoveryPlan plan = plan(Set.of(), ahead(A, newest), agreeing(B, after(newest)));
    recover(plan);

    assertThat(plan.outlook().volumes()).containsEntry(DB, VolumeState.CONFLICT);
    assertThat(plan.current()).containsExactly(A);
    assertThat(entryOfDb().inSync()).containsExactly(A);
  }

  @Test
  void theOldZooKeepersChangeLosesThoughItsClockIsBehind() throws Exception {
    setOfDb(A);
    SavedCatalog newest = copy();
    setOfDb(B);

    RecoveryPlan plan = plan(Set.of(), ahead(A, newest), agreeing(B, after(newest, -3_600_000)));
    recover(plan);

    assertThat(plan.outlook().volumes()).containsEntry(DB, VolumeState.CONFLICT);
    assertThat(entryOfDb().inSync()).containsExactly(A);
  }

  @Test
  void twoSetsOfOneEpochConflictDespiteALowerTransactionIdAndAnEarlierDate() throws Exception {
    setOfDb(B);
    SavedCatalog second = after(first, -3_600_000);
    for (SavedZnode map : first.beneath(ZooKeeperVolumeCatalog.MAPS)) {
      zookeeper.setData().forPath(map.path(), map.data());
    }
    setOfDb(A);

    assertThat(plan(Set.of(), ahead(A, copy()), agreeing(B, second)).outlook().volumes())
        .containsEntry(DB, VolumeState.CONFLICT);
  }

  @Test
  void aVolumeOfTheOldZooKeeperIsKeptDespiteALowerTransactionIdAndAnEarlierDate() {
    create("new", B);
    SavedCatalog longer =
        new SavedCatalog(
            IDENTITY, Long.MAX_VALUE / 2, first.seenMillis(), Map.of(), first.znodes(), List.of());

    assertThat(
            plan(Set.of(), ahead(A, longer), agreeing(B, after(first, -3_600_000)))
                .outlook()
                .volumes())
        .containsOnlyKeys(DB, new VolumeName("new"))
        .doesNotContainValue(VolumeState.CONFLICT);
  }

  @Test
  void aVolumeFromBeforeASharedChangeBeginsNoSecondHistory() throws Exception {
    Volume gone = create("gone", A);
    setOfDb(A);
    SavedCatalog stale = copy();
    SavedCatalog forgetting = copy();
    new CatalogDraft(stale)
        .znodesOf(gone.lineage())
        .forEach(it -> forgetting.znodes().remove(it.path()));

    assertThat(plan(Set.of(), ahead(A, forgetting), agreeing(B, stale)).outlook().volumes())
        .containsOnlyKeys(DB)
        .doesNotContainValue(VolumeState.CONFLICT);
  }

  @Test
  void aMapFromBeforeASharedChangeIsOfTheFirstHistory() throws Exception {
    setOfDb(B);
    create("later", A);
    SavedCatalog lagging = copy();
    first
        .beneath(ZooKeeperVolumeCatalog.MAPS)
        .forEach(map -> lagging.znodes().put(map.path(), map));

    RecoveryPlan plan = plan(Set.of(), ahead(A, lagging), agreeing(B, copy()));
    recover(plan);

    assertThat(plan.outlook().volumes()).doesNotContainValue(VolumeState.CONFLICT);
    assertThat(entryOfDb().inSync()).containsExactly(B);
  }

  @Test
  void aDiskThatIsMerelyBehindIsNoSecondHistory() throws Exception {
    create("gone", A);
    SavedCatalog stale = copy();
    setOfDb(A);
    catalog.delete(new VolumeName("gone"));

    assertThat(plan(Set.of(), ahead(A, copy()), agreeing(B, stale)).outlook().volumes())
        .containsOnlyKeys(DB)
        .doesNotContainValue(VolumeState.CONFLICT);
  }

  @Test
  void theCountOfLossesExceedsAnyThatAMissingServerMayHaveKnown() throws Exception {
    countLossesOfDb(3);

    recover(plan(Set.of(B), ahead(A, first)));

    assertThat(entryOfDb().losses()).isGreaterThan(3);
  }

  @Test
  void theCountOfLossesExceedsThatOfADroppedHistory() throws Exception {
    setOfDb(A);
    SavedCatalog newest = copy();
    countLossesOfDb(3);

    recover(plan(Set.of(), ahead(A, newest), agreeing(B, after(newest))));

    assertThat(entryOfDb().losses()).isGreaterThan(3);
  }

  @Test
  void aRecoveryWithAllServersCountsNoLoss() throws Exception {
    countLossesOfDb(1);

    recover(plan(Set.of(), ahead(A, first), ahead(B, copy())));

    assertThat(entryOfDb().losses()).isOne();
  }

  private void countLossesOfDb(int count) {
    PartitionMap map = maps.find(DB).orElseThrow();
    List<PartitionState> entries = List.of(map.entry(0).withMoreLosses(count));
    assertThat(maps.replace(DB, new PartitionMap(map.volume(), map.version(), entries)))
        .isPresent();
  }

  @Test
  void disksOfTwoClustersAreRefused() {
    SavedCatalog other =
        new SavedCatalog(
            new ClusterIdentity(new UUID(3, 4), 1, 0),
            first.zxid(),
            0,
            Map.of(),
            first.znodes(),
            List.of());

    assertThat(plan(Set.of(), ahead(A, first), ahead(B, other)).outlook().obstacle())
        .contains("different clusters");
  }

  @Test
  void reservationsCanBeChangedAfterARecovery() throws Exception {
    UnitState initial = UnitState.INITIAL;
    String path = ZooKeeperVolumeCatalog.unitPath(DB, 0);
    zookeeper
        .create()
        .forPath(
            path,
            UnitStateCodec.encode(
                new UnitState(
                    7,
                    3,
                    initial.reservations(),
                    initial.reserved(),
                    initial.mode(),
                    List.of(),
                    0,
                    Map.of())));

    recover(plan(Set.of(B), ahead(A, copy())));

    Stat stat = new Stat();
    assertThat(
            UnitStateCodec.decode(zookeeper.getData().storingStatIn(stat).forPath(path)).revision())
        .isEqualTo(stat.getVersion() + 1);
  }

  @Test
  void aWriterThatHasLostItsLockChangesNothing() {
    RecoveryPlan plan = plan(Set.of(B), ahead(A, first));

    assertThatThrownBy(() -> new CatalogWriter(zookeeper, "/gone").write(plan))
        .isInstanceOf(KeeperException.NoNodeException.class);
    assertThat(copy().zxid()).isEqualTo(first.zxid());
  }

  @Test
  void aReportLargerThanAZnodeArrivesWhole() {
    byte[] noise = new byte[1_500_000];
    new Random(1).nextBytes(noise);
    first.znodes().put("/noise", new SavedZnode("/noise", noise, 1, 1));
    SavedCatalogReports reports = new SavedCatalogReports(zookeeper);

    reports.put(ahead(A, first));

    assertThat(reports.all().get(0).catalog().encode()).isEqualTo(first.encode());
  }

  private Volume create(String name, ServerId... servers) {
    Volume volume =
        catalog
            .create(
                VolumeProperties.read(
                    new VolumeName(name),
                    JsonNodeFactory.instance
                        .objectNode()
                        .put("sizeBytes", 1 << 20)
                        .put("partitions", 1)))
            .volume();
    maps.findOrPlace(LineageSpec.of(volume), () -> List.of(PartitionState.first(List.of(servers))));
    return volume;
  }

  private void setOfDb(ServerId server) {
    assertThat(
            maps.replace(DB, maps.find(DB).orElseThrow().moved(0, List.of(A, B), List.of(server))))
        .isPresent();
  }

  private PartitionState entryOfDb() {
    return maps.find(DB).orElseThrow().entry(0);
  }

  private SavedCatalog copy() {
    SavedCatalog read = SavedCatalog.read(zookeeper);
    return new SavedCatalog(
        IDENTITY, read.zxid(), read.seenMillis(), Map.of(), read.znodes(), List.of());
  }

  /** The present catalog, in which all changes since that copy are an hour later. */
  private SavedCatalog after(SavedCatalog earlier) {
    return after(earlier, 3_600_000);
  }

  private SavedCatalog after(SavedCatalog earlier, long millis) {
    SavedCatalog now = copy();
    now.znodes()
        .replaceAll(
            (path, znode) ->
                znode.zxid() > earlier.zxid()
                    ? new SavedZnode(
                        path, znode.data(), znode.zxid(), earlier.seenMillis() + millis)
                    : znode);
    return now;
  }

  private static SavedCatalogReport ahead(ServerId server, SavedCatalog copy) {
    return new SavedCatalogReport(server, true, 5, copy);
  }

  private static SavedCatalogReport agreeing(ServerId server, SavedCatalog copy) {
    return new SavedCatalogReport(server, false, 5, copy);
  }

  private static RecoveryPlan plan(Set<ServerId> off, SavedCatalogReport... reports) {
    return RecoveryPlan.of(
        "old", List.of(reports), SavedCatalog.NONE, Set.of(), off, Instant.EPOCH);
  }

  private void recover(RecoveryPlan plan) throws Exception {
    assertThat(plan.outlook().obstacle()).isEmpty();
    zookeeper.create().creatingParentsIfNeeded().forPath(CatalogPaths.OUTDATED);
    new CatalogWriter(zookeeper, CatalogPaths.CLUSTER).write(plan);
  }
}
