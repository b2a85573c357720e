package io.sandrift.server.hosting.trash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.store.StoreUsage;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.mirror.CatalogMirror;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMaps;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The trash holds a volume "db", and a clone whose origin is in use. */
class TrashTest {
  private static final InstantSource CLOCK = InstantSource.system();
  private static final List<ServerId> SERVERS = List.of(new ServerId("a"), new ServerId("b"));

  private TestingServer server;
  private CuratorFramework zookeeper;
  private CatalogMirror mirror;
  private Trash trash;
  private TrashSpace space;
  private Volume db;
  private Volume clone;
  private boolean mayBeOutdated;
  private long nanos;

  @BeforeEach
  void fillTheTrash() throws Exception {
    server = new TestingServer();
    zookeeper = CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100));
    zookeeper.start();
    mirror = new CatalogMirror(zookeeper);
    mirror.start();
    Lineages lineages = new Lineages(zookeeper, CLOCK);
    VolumeTransitions transitions = new VolumeTransitions(zookeeper, CLOCK);
    trash =
        new Trash(
            transitions, lineages, mirror, Duration.ofDays(1), this::requireCurrent, id -> {});
    space = new TrashSpace(mirror, id -> 100, () -> nanos);
    db = trash.delete(placed("db"), false, false).orElseThrow();
    placed("origin");
    SnapshotName monday = SnapshotName.parse("origin:monday");
    lineages.finish(lineages.begin(List.of(monday), ""));
    clone =
        trash.delete(lineages.clone(monday, spec("clone")).volume(), false, false).orElseThrow();
    mirror.catchUp();
  }

  @AfterEach
  void close() throws Exception {
    mirror.close();
    zookeeper.close();
    server.close();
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
    mirror.catchUp();
    space.askFor(SERVERS);
    purgeOnce();
    assertThat(trash.list()).isEmpty();
  }

  @Test
  void aServersRemovalSparesACloneWhoseLineageStays() {
    trash.giveWayAt(SERVERS.get(0));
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
    mirror.catchUp();
    nanos += TrashSpace.SETTLING_TIME.toNanos();
    purgeOnce(950);
    assertThat(trash.list()).containsExactly(clone);

    nanos += TrashSpace.FREEING_TIME.toNanos();
    purgeOnce(950);
    assertThat(trash.list()).isEmpty();
  }

  @Test
  void aWaitingWritePurgesMoreOnlyAfterTheLastPurgeHadTimeToHelp() {
    space.askFor(SERVERS);
    purgeOnce();
    mirror.catchUp();
    space.askFor(SERVERS);
    purgeOnce();
    nanos += TrashSpace.SETTLING_TIME.toNanos();
    purgeOnce();
    assertThat(trash.list()).containsExactly(clone);

    space.askFor(SERVERS);
    purgeOnce();
    assertThat(trash.list()).isEmpty();
  }

  private void purgeOnce() {
    purgeOnce(2);
  }

  private void purgeOnce(long allocated) {
    try (TrashPurger purger =
        new TrashPurger(
            trash, space, mirror, () -> new StoreUsage(1000, allocated, 0), () -> true, CLOCK)) {
      purger.round();
    }
  }

  private void requireCurrent() {
    if (mayBeOutdated) {
      throw new CatalogException("a server is unchecked");
    }
  }

  private Volume placed(String name) {
    Volume volume = new ZooKeeperVolumeCatalog(zookeeper, CLOCK).create(spec(name)).volume();
    new PartitionMaps(zookeeper)
        .findOrPlace(
            LineageSpec.of(volume),
            () -> Collections.nCopies(volume.fixed().partitions(), PartitionEntry.first(SERVERS)));
    return volume;
  }

  private static VolumeSpec spec(String name) {
    return VolumeSpec.of(new VolumeName(name), 1 << 20);
  }
}
