package io.sandrift.server.hosting;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.block.WriteLease;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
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
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.OneDisk;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionStateWriter;
import io.sandrift.volume.placement.FreeSpaceByClass;
import io.sandrift.volume.placement.PlacementCandidates;
import io.sandrift.volume.space.ClusterSpace;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/** A server up to the block layer, inside the test: a real store, ledger and peer port. */
public final class StorageServer implements AutoCloseable {
  private static final int HELPERS = 2;
  final ServerId id;
  public final ExtentStore store;
  public final Replication replication;
  public volatile ResyncThrottle throttle = ResyncThrottle.NONE;

  /** The servers to which this one leaves its volume, though it keeps others. */
  public final Set<ServerId> yieldsTo = ConcurrentHashMap.newKeySet();

  public final Set<ServerId> handsOverTo = ConcurrentHashMap.newKeySet();

  private final class ScriptedSplits implements SplitBrainGuard {
    @Override
    public CompletableFuture<?> beforeRemoving(ServerId server, VolumeId volume) {
      // As without ZooKeeper.
      return handsOverTo.isEmpty()
          ? CompletableFuture.completedFuture(null)
          : new CompletableFuture<>();
    }

    @Override
    public boolean yieldsToAny() {
      return !yieldsTo.isEmpty() || !handsOverTo.isEmpty();
    }

    @Override
    public boolean yieldsTo(ServerId server, @Nullable VolumeId volume) {
      return volume != null && yieldsTo.contains(server);
    }

    @Override
    public boolean handsOverTo(ServerId server, VolumeId volume) {
      return handsOverTo.contains(server);
    }
  }

  private final EventLoopGroup io = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final EventLoopGroup replicaLoop =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final EventLoopGroup helpers =
      new MultiThreadIoEventLoopGroup(HELPERS, NioIoHandler.newFactory());
  private final Disk dataDirectory;
  private final PeerServer peers;
  private final PeerLinks links;
  private final VolumeOpener opener;
  private final Semaphore pauses = new Semaphore(0);
  private OpenLineage volume;
  private OpenLun disk;
  private boolean isDown;

  /**
   * @param addresses of all servers; this one's is added
   * @param first where a new volume's partitions are placed
   */
  public StorageServer(
      ServerId id,
      Path directory,
      long capacity,
      boolean hasLeases,
      CuratorFramework zookeeper,
      Map<ServerId, InetSocketAddress> addresses,
      ServerId first)
      throws Exception {
    this.id = id;
    dataDirectory = Disk.open(Disk.FIRST, directory, new StoreOptions(capacity, 0, 2));
    store = dataDirectory.store();
    PeerSecurity security = PeerSecurity.of(new byte[32]);
    Lanes lanes =
        new Lanes(Map.of(Lanes.REPLICAS, replicaLoop.next()), Map.of(Lanes.REPLICAS, helpers));
    peers =
        new PeerServer(
            id,
            security,
            PeerLimits.DEFAULT,
            lanes,
            io,
            NioServerSocketChannel.class,
            TestServing.ofPublished());
    addresses.put(id, peers.listen(new InetSocketAddress("127.0.0.1", 0)));
    links =
        new PeerLinks(
            id,
            security,
            PeerLimits.DEFAULT,
            lanes,
            NioSocketChannel.class,
            peer -> Optional.ofNullable(addresses.get(peer)));
    Disks disks = OneDisk.of(id, dataDirectory);
    replication =
        new Replication(
            id,
            disks,
            new PartitionStateWriter(zookeeper, Runnable::run),
            new TrustedCatalog(),
            new Replication.Peers(
                new PeerMessages(peers, links, replicaLoop.next(), "replica"),
                new CallLinks(peers, links, io.next()),
                addresses::keySet,
                links::suspect,
                new ScriptedSplits()),
            hasLeases,
            Duration.ofMinutes(5),
            new Replication.Pacing(() -> throttle, () -> SlowReplicas.NONE));
    replication.start();
    opener =
        new VolumeOpener(
            id,
            disks,
            zookeeper,
            new VolumeOpener.Network(peers, links, io.next(), Duration.ofSeconds(30)),
            new VolumeOpener.Logins(
                new NexusEpochZnodes(zookeeper, id.value(), lineage -> List.of()),
                () -> Instant.EPOCH),
            replication,
            new VolumePlacer(
                zookeeper,
                List::of,
                () ->
                    new PlacementCandidates(
                        Map.of(first, 1.0),
                        false,
                        Set.of(),
                        FreeSpaceByClass.UNKNOWN,
                        ClusterSpace.UNKNOWN),
                new TrustedCatalog()),
            lineage -> {});
  }

  public void open(Volume opened) throws Exception {
    volume = opener.open(LineageSpec.of(opened));
    disk =
        opener.open(volume, new PublishedLun(new LunSpec(opened, null), (servers, since) -> false));
  }

  OpenLineage volume() {
    return volume;
  }

  public HostedLineage hosted() {
    return volume;
  }

  public StripedDevice logIn(String nexus) {
    return disk.open(nexus, WriteLease.NONE, Trace.NONE, io.next(), () -> {}).join().device();
  }

  /** This server's own copy, past all gates. */
  StripedDevice copy() {
    return disk.device().by(store.find(volume.spec().id()).orElseThrow());
  }

  /** Its replicas neither hear nor say anything, until {@link #resume}. */
  void pauseReplicas() {
    replicaLoop.forEach(this::pause);
    helpers.forEach(this::pause);
  }

  private void pause(Executor loop) {
    CompletableFuture<Void> paused = new CompletableFuture<>();
    loop.execute(
        () -> {
          paused.complete(null);
          pauses.acquireUninterruptibly();
        });
    paused.join();
  }

  void resume() {
    pauses.release(1 + HELPERS);
  }

  /** Ends it without a word to the others. */
  @Override
  public void close() {
    if (isDown) {
      return;
    }
    isDown = true;
    resume();
    replication.forget(volume.spec().id());
    links.close();
    peers.close();
    disk.close();
    volume.close();
    helpers.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    replicaLoop.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    io.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    dataDirectory.close();
  }
}
