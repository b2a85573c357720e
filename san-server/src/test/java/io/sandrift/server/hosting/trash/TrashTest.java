package io.sandrift.server.hosting.trash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The trash holds a volume "db", and a clone whose origin is in use. */
class TrashTest {
  private static final InstantSource CLOCK = InstantSource.system();
  private static final List<ServerId> SERVERS = List.of(new ServerId("a"), new ServerId("b"));

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final CatalogCache catalogCache = new CatalogCache(zookeeper);
  private Trash trash;
  private TrashSpace space;
  private Volume db;
  private Volume clone;
  private boolean mayBeOutdated;
  private long nanos;

  @BeforeEach
  void fillTheTrash() throws Exception {
    catalogCache.start();
    Lineages lineages = new Lineages(zookeeper, CLOCK);
    VolumeTransitions transitions = new VolumeTransitions(zookeeper, CLOCK);
    trash =
        new Trash(
            transitions,
            lineages,
            catalogCache,
            Duration.ofDays(1),
            this::requireCurrent,
            id -> {},
            List::of);
    space = new TrashSpace(catalogCache, id -> 100, () -> nanos);
    db = trash.delete(placed("db"), false, false).orElseThrow();
    placed("origin");
    SnapshotName monday = SnapshotName.parse("origin:monday");
    lineages.finish(lineages.begin(List.of(monday), "", any -> {}), Labels.NONE);
    clone =
        trash.delete(lineages.clone(monday, spec("clone")).volume(), false, false).orElseThrow();
    catalogCache.catchUp();
  }

  @AfterEach
  void close() {
    catalogCache.close();
  }

  @Test
  void missingCopiesPurgeOnlyWhatDoesNotCountAsFreeAlready() {
    space.askForCopies(SERVERS);
    purgeOnce();
    assertThat(trash.list()).containsExactly(db);
  }

  @Test
  void aWriteWithoutSpacePurgesWhatCountsAsFreeToo() {
    trash.purge(clone, "it isn't needed");
    catalogCache.catchUp();
    purgeOnce(refusing(db));
    assertThat(trash.list()).isEmpty();
  }

  @Test
  void aFullDiskPurgesOnlyItsOwnTrashAlthoughTheServerHasRoom() {
    purgeOnce(disk(100, false, db), disk(950, false, clone));
    assertThat(trash.list()).containsExactly(db);
  }

  @Test
  void aWriteWaitsOnlyForTrashOnTheDiskThatRefusedIt() {
    try (TrashPurger elsewhere = purger(refusing(), disk(100, false, db, clone));
        TrashPurger there = purger(refusing(db))) {
      elsewhere.runOnce();

      assertThat(trash.list()).containsExactly(db, clone);
      assertThat(elsewhere.mayFreeSpace().join()).isFalse();
      assertThat(there.mayFreeSpace().join()).isTrue();
    }
  }

  @Test
  void aServersRemovalSparesACloneWhoseLineageStays() {
    trash.purgeLostWith(SERVERS.get(0), other -> true);

    assertThat(trash.list()).containsExactly(clone);
  }

  @Test
  void aSecondDeletionPurgesNothingWhileTheCatalogMayBeOutdated() {
    mayBeOutdated = true;
    assertThatThrownBy(() -> trash.delete(db, false, false)).isInstanceOf(CatalogException.class);
    assertThat(trash.list()).contains(db);
  }

  @Test
  void whatIsPurgedButNotYetFreedIsNoReasonToPurgeMore() {
    purgeOnce(950);
    catalogCache.catchUp();
    nanos += TrashSpace.SETTLING_TIME.toNanos();
    purgeOnce(950);
    assertThat(trash.list()).containsExactly(clone);

    nanos += TrashSpace.FREEING_TIME.toNanos();
    purgeOnce(950);
    assertThat(trash.list()).isEmpty();
  }

  @Test
  void aWaitingWritePurgesMoreOnlyAfterTheLastPurgeHadTimeToHelp() {
    purgeOnce(refusing(db, clone));
    catalogCache.catchUp();
    purgeOnce(refusing(clone));
    nanos += TrashSpace.SETTLING_TIME.toNanos();
    purgeOnce();
    assertThat(trash.list()).containsExactly(clone);

    purgeOnce(refusing(clone));
    assertThat(trash.list()).isEmpty();
  }

  @Test
  void theOrderOfDeletionsDoesNotDependOnTheClocks() {
    InstantSource behind = InstantSource.offset(CLOCK, Duration.ofDays(-30));
    Trash elsewhere =
        new Trash(
            new VolumeTransitions(zookeeper, behind),
            new Lineages(zookeeper, behind),
            catalogCache,
            Duration.ofDays(1),
            () -> {},
            id -> {},
            List::of);

    Volume last = elsewhere.delete(placed("last"), false, false).orElseThrow();

    assertThat(trash.list()).containsExactly(db, clone, last);
  }

  @Test
  void aLateDeletionSparesTheSnapshotsThatAUserHasKeptMeanwhile() {
    Lineages lineages = new Lineages(zookeeper, CLOCK);
    Trash off =
        new Trash(
            new VolumeTransitions(zookeeper, CLOCK),
            lineages,
            catalogCache,
            Duration.ZERO,
            () -> {},
            id -> {},
            List::of);
    Volume seen = placed("log");
    SnapshotName kept = SnapshotName.parse("log:kept");
    lineages.finish(lineages.begin(List.of(kept), "", any -> {}), Labels.NONE);
    off.delete(seen, false, true);

    off.deleteIf(Precondition.NONE, seen, false);

    assertThat(lineages.read(seen.lineage()).snapshotsOf(seen.id())).hasSize(1);
  }

  private void purgeOnce() {
    purgeOnce(2);
  }

  private void purgeOnce(long allocated) {
    purgeOnce(disk(allocated, false, db, clone));
  }

  private void purgeOnce(DiskFill... disks) {
    try (TrashPurger purger = purger(disks)) {
      purger.runOnce();
    }
  }

  private TrashPurger purger(DiskFill... disks) {
    return new TrashPurger(trash, space, catalogCache, () -> List.of(disks), () -> true, CLOCK);
  }

  private static DiskFill refusing(Volume... stored) {
    return disk(2, true, stored);
  }

  /** A disk of 1000 bytes, on which each of these volumes takes 100. */
  private static DiskFill disk(long allocated, boolean isRefusing, Volume... stored) {
    return new DiskFill(
        () -> new StoreUsage(1000, allocated, 0),
        lineage -> Stream.of(stored).anyMatch(each -> each.lineage().equals(lineage)) ? 100 : 0,
        time -> isRefusing);
  }

  private void requireCurrent() {
    if (mayBeOutdated) {
      throw new UnavailableException("a server is unchecked");
    }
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
}
