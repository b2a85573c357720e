package io.sandrift.server.hosting;

import io.netty.channel.EventLoop;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
import io.sandrift.server.hosting.fencing.NexusScope;
import io.sandrift.server.net.peer.PeerLinks;
import io.sandrift.server.net.peer.PeerServer;
import io.sandrift.server.replication.LineageReplicas;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.replication.disks.DiskRouter;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.health.DiskHangDetector;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMapFollower;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.utils.ZKPaths;

/**
 * Builds the runtime objects of a lineage when it is opened at this server (stores, gates, replicas
 * and a watch on its partition map), and tears them down when it is closed. It also opens the
 * lineage's volumes and snapshots for I/O.
 *
 * <p>Runs on {@link CatalogFollower}'s thread. Different lineages may be opened in parallel; see
 * {@link OpeningQueue}.
 */
public final class VolumeOpener {

  /**
   * How requests travel between this server and the others.
   *
   * @param loop the event loop for this server's own I/O to volumes
   * @param timeout how long a request may wait for a primary that can't be reached
   */
  public record Network(PeerServer peers, PeerLinks links, EventLoop loop, Duration timeout) {}

  /**
   * Where the logins to volumes are recorded.
   *
   * @param earliest the clock by which the records of lost logins expire; it must never be ahead
   */
  public record Logins(NexusEpochZnodes epochs, InstantSource earliest) {}

  private final ServerId self;
  private final Disks disks;
  private final CuratorFramework zookeeper;
  private final PartitionMaps maps;
  private final Lineages lineages;
  private final NexusEpochZnodes epochs;
  private final InstantSource earliest;
  private final PeerServer peers;
  private final PeerLinks links;
  private final Replication replication;
  private final EventLoop loop;
  private final VolumePlacer placer;
  private final Duration timeout;
  private final Consumer<Lineage> guard;

  /**
   * Kept across a failed and retried opening, since the gates know which logins were admitted and
   * fenced.
   */
  private final Map<VolumeId, LineageGates> owned = new ConcurrentHashMap<>();

  /**
   * @param guard runs before a lineage is opened, and throws to refuse it
   */
  public VolumeOpener(
      ServerId self,
      Disks disks,
      CuratorFramework zookeeper,
      Network network,
      Logins logins,
      Replication replication,
      VolumePlacer placer,
      Consumer<Lineage> guard) {
    this.guard = guard;
    this.self = self;
    this.disks = disks;
    this.zookeeper = zookeeper;
    this.maps = new PartitionMaps(zookeeper);
    this.lineages = new Lineages(zookeeper, InstantSource.system());
    this.epochs = logins.epochs();
    this.earliest = logins.earliest();
    this.peers = network.peers();
    this.links = network.links();
    this.replication = replication;
    this.loop = network.loop();
    this.placer = placer;
    this.timeout = network.timeout();
  }

  Disks disks() {
    return disks;
  }

  /**
   * Opens a lineage, placing its partitions first if nobody has yet, and serves this server's share
   * of it to the others. Blocks on ZooKeeper.
   */
  OpenLineage open(LineageSpec volume) throws StoreException {
    PartitionMap map = placer.placeOnPresentServers(volume);
    int unitBytes = volume.stripeUnitBytes();
    StripeLayout layout = new StripeLayout(unitBytes, volume.partitions());
    DiskRouter replica = disks.open(volume, map);
    LineageGates share = owned.get(volume.id());
    if (share == null) {
      DiskHangDetector watch = disks.first().store().health().watch();
      share =
          new LineageGates(
              self, layout, request -> watch.submit(replica, request), map, records(volume));
      owned.put(volume.id(), share);
    } else {
      share.follow(map);
    }
    Lineage lineage = lineages.read(volume.id());
    guard.accept(lineage);
    share.snapshotGate().begin(lineage);
    LineageReplicas replicas = replication.open(volume, map, replica, share, epochs);
    PartitionMapFollower follower = maps.follower(volume.key(), map, replicas::follow);
    replicas.use(follower);
    OpenLineage opened =
        new OpenLineage(
            volume,
            layout,
            share,
            replicas,
            replica,
            follower,
            epochs,
            new OpenLineage.Routing(self, links, timeout));
    forgetEarlierLogins(volume.id());
    // Reload the valid logins: only the gates of an earlier opening knew which ones were fenced.
    share.admitOnly(opened.await(epochs.logins(volume)));
    peers.publish(volume.id(), share);
    opened.start();
    return opened;
  }

  private LineageGates.Records records(LineageSpec volume) {
    return new LineageGates.Records(
        () ->
            epochs
                .logins(volume)
                .orTimeout(OpenLineage.ZOOKEEPER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
        () -> lineages.fresh(volume.id()));
  }

  /** A lineage's map; places its partitions if nobody has yet. Blocks on ZooKeeper. */
  PartitionMap place(LineageSpec volume) {
    return placer.place(volume);
  }

  /** Closes a lineage whose gates are retired. Blocks on the disk. */
  void close(OpenLineage lineage) throws InterruptedException {
    VolumeId id = lineage.spec().id();
    peers.withdraw(id);
    lineage.close();
    owned.remove(id);
    replication.closeVolume(id);
  }

  /** Selects the lineages that have logins at any server, or lost logins. Blocks on ZooKeeper. */
  List<VolumeId> withLogins(Collection<VolumeId> ids) {
    return Znodes.read(zookeeper, ids.stream().map(NexusEpochZnodes::path).toList()).stream()
        .filter(znode -> znode.getStat().getNumChildren() > 0)
        .map(znode -> VolumeId.parse(ZKPaths.getNodeFromPath(znode.getPath())))
        .toList();
  }

  /** See {@link NexusEpochZnodes#forgetEarlier}; only while the lineage has no logins here. */
  void forgetEarlierLogins(VolumeId id) {
    epochs.forgetEarlier(id, earliest.instant());
  }

  /** Opens a volume or a snapshot. Blocks on ZooKeeper. */
  OpenLun open(OpenLineage lineage, PublishedLun disk) {
    return OpenLun.of(lineage, disk, loop);
  }

  Lineages lineages() {
    return lineages;
  }

  /** Deletes the login records of a deleted volume whose lineage still has other volumes. */
  void forgetNexuses(Volume volume) {
    epochs.forget(volume.lineage(), NexusScope.of(volume.lineage(), volume.id()));
  }

  /**
   * The lineage's last volume was deleted: nothing of it is served any more, and its nexuses are
   * forgotten.
   */
  void forget(VolumeId id) {
    owned.remove(id);
    replication.forget(id);
    peers.withdraw(id);
    epochs.forget(id);
  }
}
