package io.sandrift.volume.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMapFollower;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.WithZooKeeper;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class CatalogCacheTest extends WithZooKeeper implements VolumeListener {
  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
  private volatile Set<VolumeId> listed = Set.of();
  private CatalogCache catalogCache;

  @BeforeEach
  void create() {
    heard.clear();
    catalogCache = new CatalogCache(zookeeper);
  }

  @AfterEach
  void close() {
    catalogCache.close();
  }

  @Test
  void volumesAndMapsAreLoadedInBulk() throws Exception {
    for (int i = 0; i < 40; i++) {
      catalog.create(VolumeSpec.of(new VolumeName("v" + i), 1 << 20));
    }
    Volume old = placed("old");
    Volume recent = placed("recent");
    long before = requests();

    catalogCache.start();

    assertThat(requests() - before).isLessThan(20);
    assertThat(catalogCache.volumes()).isEqualTo(catalog.list());
    assertThat(cached(old)).isEqualTo(mapOf(old));
    assertThat(cached(recent)).isEqualTo(mapOf(recent));
  }

  @Test
  void catchingUpCostsOneRequestIfNothingChanged() throws Exception {
    placed("db");
    catalogCache.start();
    long before = requests();

    for (int i = 0; i < 10; i++) {
      catalogCache.catchUp();
    }

    // The margin allows for pings.
    assertThat(requests() - before).isBetween(10L, 13L);
  }

  @Test
  void catchingUpShowsEveryEarlierChange() {
    Volume volume = placed("db");
    catalogCache.start();

    for (int partition = 0; partition < 10; partition++) {
      PartitionMap changed = moveToB(volume, partition);
      catalogCache.catchUp();
      assertThat(cached(volume)).isEqualTo(changed);
      assertThat(catalogCache.replicasAt(B)).isEqualTo(partition + 1);
    }
  }

  @Test
  void changedMapsAreReportedWithoutACatchUp() throws Exception {
    List<Volume> volumes = List.of(placed("old"), placed("recent"));
    catalogCache.start();
    catalogCache.watchMaps(map -> heard.add(map.unpack().toString()));

    for (int i = 0; i < 4; i++) {
      assertThat(moveToB(volumes.get(i % 2), i).toString()).isEqualTo(heard.take());
    }
  }

  @Test
  void aNewVolumeOfTheSameNameIsReportedAsAnotherVolume() throws Exception {
    Volume first = placed("db");
    listen();

    try (AutoCloseable held = answersHeld()) {
      catalog.delete(first.name());
      catalog.create(first.spec());
    }
    catalogCache.catchUp();

    assertThat(heard).containsExactly("removed db", "added db");
    assertThat(catalogCache.map(first.id())).isEmpty();
    assertThat(catalogCache.holders()).isEmpty();
  }

  @Test
  void aCloneKeepsMapAndLineageWhenItsParentIsDeleted() {
    Volume parent = placed("db");
    catalogCache.start();
    Lineages lineages = new Lineages(zookeeper, Clock.systemUTC());
    SnapshotName snapshot = new SnapshotName(parent.name(), "monday");
    lineages.finish(lineages.begin(List.of(snapshot), "", any -> {}), Labels.NONE);
    Volume clone =
        lineages.clone(snapshot, VolumeSpec.of(new VolumeName("copy"), 1 << 20)).volume();

    catalog.delete(parent.name());
    catalogCache.catchUp();

    assertThat(catalogCache.volumesOf(parent.id())).containsExactly(clone);
    assertThat(catalogCache.lineage(parent.id())).isEqualTo(lineages.read(parent.id()));
    assertThat(cached(clone)).isEqualTo(mapOf(clone));
  }

  @Test
  void aDamagedRecordIsNoDeletion() throws Exception {
    Volume volume = placed("db");
    listen();

    zookeeper.setData().forPath(ZooKeeperVolumeCatalog.path(volume.name()), new byte[] {'?'});
    zookeeper.setData().forPath(ZooKeeperVolumeCatalog.mapPath(volume.id()), new byte[] {'?'});
    zookeeper.create().forPath(ZooKeeperVolumeCatalog.VOLUMES + "/No Name");
    placed("other");
    catalogCache.catchUp();

    assertThat(heard).containsExactly("added other");
    assertThat(catalogCache.unreadable()).containsOnlyKeys(volume.name());
    assertThat(catalogCache.map(volume.id())).isPresent();
  }

  @Test
  void aDamagedLineageIsNotTakenForAPlainOne() throws Exception {
    Volume volume = placed("db");
    zookeeper
        .create()
        .creatingParentsIfNeeded()
        .forPath(LineageMembers.path(volume.id()), new byte[] {'?'});

    catalogCache.start();

    assertThatThrownBy(() -> catalogCache.lineage(volume.id()))
        .hasMessageContaining("can't be read");
  }

  @Test
  void changesAreReportedAcrossTheEndOfASession() throws Exception {
    Volume volume = placed("db");
    try (CuratorFramework own =
        CuratorFrameworkFactory.newClient(
            zookeeper.getZookeeperClient().getCurrentConnectionString(), new RetryOneTime(50))) {
      own.start();
      catalogCache = new CatalogCache(own);
      listen();

      own.getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();
      catalog.grow(volume.name(), 2 << 20);
      assertThat(heard.take()).isEqualTo("changed db");
      catalog.delete(volume.name());
      assertThat(heard.take()).isEqualTo("removed db");
    }
  }

  @Test
  @Tag("long")
  void aDisconnectionIsNoticedWhileAWatchIsBeingRemoved() throws Exception {
    Volume volume = placed("db");
    try (CuratorFramework own =
        CuratorFrameworkFactory.newClient(
            zookeeper.getZookeeperClient().getCurrentConnectionString(), new RetryOneTime(50))) {
      own.start();
      catalogCache = new CatalogCache(own);
      catalogCache.start();
      ZooKeeper session = own.getZookeeperClient().getZooKeeper();
      PartitionMapFollower closing =
          new PartitionMaps(own).follower(volume.name(), mapOf(volume), map -> {});
      closing.start();
      catalogCache.catchUp();

      // ZooKeeper drops the connection over this request, and leaves the next ones unanswered.
      CompletableFuture<Integer> dropped = new CompletableFuture<>();
      session.setData(
          "/", new byte[2 << 20], -1, (code, path, context, stat) -> dropped.complete(code), null);
      closing.close();
      assertThat(dropped.get()).isEqualTo(KeeperException.Code.CONNECTIONLOSS.intValue());
      catalog.grow(volume.name(), 2 << 20);
      catalogCache.start();

      assertThat(catalogCache.volume(volume.id()).orElseThrow().sizeBytes()).isEqualTo(2 << 20);
    }
  }

  @Test
  void watchingAgainListsAVolumeWhoseEventWasMissed() throws Exception {
    listen();
    zookeeper
        .getZookeeperClient()
        .getZooKeeper()
        .removeAllWatches(ZooKeeperVolumeCatalog.VOLUMES, WatcherType.Any, false);
    Volume missed = placed("db");

    catalogCache.watch(this);
    catalogCache.catchUp();

    assertThat(listed).containsExactly(missed.id());
  }

  private void listen() {
    catalogCache.start();
    catalogCache.watch(this);
    catalogCache.catchUp();
    heard.clear();
  }

  private PartitionMap cached(Volume volume) {
    return catalogCache.map(volume.lineage()).orElseThrow().unpack();
  }

  @Override
  public void listed(Set<VolumeId> volumes) {
    listed = volumes;
  }

  @Override
  public void added(Volume volume) {
    heard.add("added " + volume.name());
  }

  @Override
  public void changed(Volume before, Volume now) {
    heard.add("changed " + now.name());
  }

  @Override
  public void removed(Volume volume) {
    heard.add("removed " + volume.name());
  }
}
