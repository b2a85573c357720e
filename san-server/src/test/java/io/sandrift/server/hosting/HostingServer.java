package io.sandrift.server.hosting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.WriteLease;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.hosting.snapshot.LocalLineageAccess;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.net.DiskLoop;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.CallLinks;
import io.sandrift.server.net.peer.Lanes;
import io.sandrift.server.net.peer.PeerLimits;
import io.sandrift.server.net.peer.PeerLinks;
import io.sandrift.server.net.peer.PeerMessages;
import io.sandrift.server.net.peer.PeerSecurity;
import io.sandrift.server.net.peer.PeerServer;
import io.sandrift.server.net.peer.TestServing;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.replication.ResyncThrottle;
import io.sandrift.server.replication.SlowReplicas;
import io.sandrift.server.replication.SplitBrainGuard;
import io.sandrift.server.replication.TrustedCatalog;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.repair.BlockRepairer;
import io.sandrift.server.replication.repair.DiskScrubs;
import io.sandrift.volume.cache.CachedCatalog;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.partition.PartitionStateWriter;
import io.sandrift.volume.placement.PlacementCandidates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;

/**
 * An in-process test server with all layers from the disks up to the volumes, including snapshots
 * and repairs. It can stop abruptly, like a process that is killed.
 */
public final class HostingServer implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  public static final Duration UNSURE_WAIT = Duration.ofSeconds(3);

  /**
   * What the servers of a cluster share.
   *
   * @param addresses each server adds its own
   * @param places where a new volume goes
   */
  public record Cluster(
      Map<ServerId, InetSocketAddress> addresses, PlacementCandidates places, boolean hasLeases) {}

  public final Hosting hosting;
  public final OnlineVolumes online;
  public final Snapshots snapshots;

  private final Loops io;
  private final Loops replicaLoop;
  private final Loops secondaryLoop;
  private final PeerServer peers;
  private final PeerLinks links;
  private final Replication replication;
  private final DiskScrubs scrubs;

  /**
   * @param hasEnded once it is true, the server sends nothing more
   */
  public HostingServer(
      ServerId id,
      Disks disks,
      CuratorFramework zookeeper,
      CatalogCache catalogCache,
      Cluster cluster,
      BooleanSupplier hasEnded)
      throws IOException {
    io = new Loops(id + "-io", hasEnded);
    replicaLoop = new Loops(id + "-replicas", hasEnded);
    secondaryLoop = new Loops(id + "-secondary", hasEnded);
    PeerSecurity security = PeerSecurity.of(new byte[32]);
    Lanes lanes =
        new Lanes(
            Map.of(Lanes.REPLICAS, replicaLoop.next()), Map.of(Lanes.REPLICAS, secondaryLoop));
    peers =
        new PeerServer(
            id,
            security,
            PeerLimits.DEFAULT,
            lanes,
            io,
            Listener.class,
            TestServing.openingBy(this::openForPeer));
    cluster.addresses.put(id, peers.listen(new InetSocketAddress("127.0.0.1", 0)));
    links =
        new PeerLinks(
            id,
            security,
            PeerLimits.DEFAULT,
            lanes,
            Socket.class,
            peer -> Optional.ofNullable(cluster.addresses.get(peer)));
    CallLinks calls = new CallLinks(peers, links, io.next());
    replication =
        new Replication(
            id,
            disks,
            new PartitionStateWriter(zookeeper, Runnable::run),
            new TrustedCatalog(),
            new Replication.Peers(
                new PeerMessages(peers, links, replicaLoop.next(), "replica"),
                calls,
                cluster.addresses::keySet,
                links::suspect,
                SplitBrainGuard.NONE),
            cluster.hasLeases,
            UNSURE_WAIT,
            new Replication.Pacing(() -> ResyncThrottle.NONE, () -> SlowReplicas.NONE));
    VolumeOpener opener =
        new VolumeOpener(
            id,
            disks,
            zookeeper,
            new VolumeOpener.Network(peers, links, io.next(), TIMEOUT),
            new VolumeOpener.Logins(
                new NexusEpochZnodes(zookeeper, id.value(), catalogCache::volumesOf),
                () -> Instant.EPOCH),
            replication,
            new VolumePlacer(zookeeper, List::of, cluster::places, new TrustedCatalog()),
            lineage -> {});

    VolumeCatalog catalog =
        new CachedCatalog(new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC()), catalogCache);
    online = new OnlineVolumes(catalogCache, disks, (servers, since) -> false, Optional::empty);
    hosting =
        new Hosting(
            opener,
            catalog,
            catalogCache,
            new FakePresentation(),
            online,
            new Hosting.Hooks(empty -> {}, () -> {}, volume -> {}),
            Duration.ofMillis(500),
            Integer.MAX_VALUE);
    snapshots =
        new Snapshots(
            zookeeper,
            catalog,
            new Holds(catalogCache, new Lineages(zookeeper, Clock.systemUTC())),
            new LocalLineageAccess(online, disks, hosting::flush),
            calls,
            lineage -> false);
    scrubs = new DiskScrubs(disks, store -> new BlockRepairer(store, online, replication, catalog));
  }

  public void start() {
    replication.start();
    hosting.start();
    snapshots.start(lineage -> {});
    scrubs.start(Duration.ofDays(7), 1 << 30, () -> {});
  }

  /** Empty until the volume is open. */
  public Optional<ClosableLineage> lineage(Volume volume) {
    return online.closable(volume.lineage());
  }

  /** Logs in as a session does. Blocks. */
  public InternalDisks.Disk logIn(Volume volume) {
    OpenLun disk = hosting.openVolume(volume.id()).orTimeout(5, TimeUnit.SECONDS).join();
    disk.lineage().catchUp();
    OpenLun.NexusDevice session =
        disk.open("host", WriteLease.NONE, Trace.NONE, io.next(), () -> {})
            .orTimeout(10, TimeUnit.SECONDS)
            .join();
    return new InternalDisks.Disk(session.device(), session.release());
  }

  public InternalDisks.Disk logIn(Volume volume, SnapshotPoint snapshot) {
    return new InternalDisks(hosting, online, io::next).open(volume, snapshot, "reader");
  }

  /** Tells it which servers an administrator has removed. */
  public void noteLeft(Set<ServerId> servers) {
    replication.noteLeft(servers);
  }

  /** Hands its partitions over, as at the beginning of an orderly stop. */
  public void handOver() {
    replication.close();
  }

  @Override
  public void close() {
    scrubs.close();
    hosting.close();
    online.allClosable().forEach(volume -> replication.forget(volume.spec().id()));
    links.close();
    peers.close();
    for (Loops loops : List.of(secondaryLoop, replicaLoop, io)) {
      loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
    snapshots.close();
  }

  private static final class Loops extends DiskLoop.Group {
    private final BooleanSupplier hasEnded;

    Loops(String name, BooleanSupplier hasEnded) {
      super(1, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
      this.hasEnded = hasEnded;
    }
  }

  /** A connection that breaks rather than send something after its server's end. */
  public static final class Socket extends NioSocketChannel {
    public Socket() {}

    Socket(Channel parent, SocketChannel accepted) {
      super(parent, accepted);
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer bytes) throws Exception {
      if (((Loops) eventLoop().parent()).hasEnded.getAsBoolean()) {
        throw new IOException("the process has ended");
      }
      super.doWrite(bytes);
    }
  }

  /** Accepts such connections. */
  public static final class Listener extends NioServerSocketChannel {
    @Override
    protected int doReadMessages(List<Object> connections) throws IOException {
      SocketChannel accepted = javaChannel().accept();
      return accepted != null && connections.add(new Socket(this, accepted)) ? 1 : 0;
    }
  }

  private CompletableFuture<?> openForPeer(VolumeId lineage) {
    return hosting.openForPeer(lineage);
  }
}
