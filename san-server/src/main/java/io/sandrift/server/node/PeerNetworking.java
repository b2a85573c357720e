package io.sandrift.server.node;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.iscsi.TargetServer;
import io.sandrift.server.net.DiskLoop;
import io.sandrift.server.net.peer.CallLinks;
import io.sandrift.server.net.peer.CongestionControl;
import io.sandrift.server.net.peer.Lanes;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerLimits;
import io.sandrift.server.net.peer.PeerLinks;
import io.sandrift.server.net.peer.PeerMessages;
import io.sandrift.server.net.peer.PeerSecurity;
import io.sandrift.server.net.peer.PeerServer;
import io.sandrift.server.node.setup.ClusterSecret;
import io.sandrift.server.node.setup.PeerTls;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;

/**
 * This server's networking with the other servers: the listener, the outgoing connections, and
 * their event loops. Opened and closed by the node.
 */
final class PeerNetworking implements AutoCloseable {

  /**
   * More loops would only wait for the lock that all replicas share, which is held for a tenth of a
   * write's time.
   */
  private static final int MAX_SECONDARY_LOOPS = 16;

  private final PeerServer server;
  private final PeerLinks links;
  private final CallLinks calls;
  private final CallLinks bulk;
  private final PeerMessages replicas;
  private final List<EventLoopGroup> loops;
  private final HostPort address;
  private final HostPort advertised;

  private PeerNetworking(
      PeerServer server,
      PeerLinks links,
      CallLinks calls,
      CallLinks bulk,
      PeerMessages replicas,
      List<EventLoopGroup> loops,
      HostPort address,
      HostPort advertised) {
    this.server = server;
    this.links = links;
    this.calls = calls;
    this.bulk = bulk;
    this.replicas = replicas;
    this.loops = loops;
    this.address = address;
    this.advertised = advertised;
  }

  /**
   * Begins to listen.
   *
   * @param target block requests share its event loops, so that no request changes threads
   * @throws SetupException if the secret, the certificates or the address can't be used
   */
  static PeerNetworking open(
      NodeSettings settings,
      ServerId self,
      CuratorFramework zookeeper,
      Membership membership,
      TargetServer target,
      Function<VolumeId, CompletableFuture<?>> opener)
      throws SetupException {
    PeerSecurity security = PeerTls.security(settings, ClusterSecret.find(settings, zookeeper));
    PeerLimits usual = PeerLimits.DEFAULT;
    PeerLimits limits =
        new PeerLimits(
            usual.connectTimeout(),
            settings.get(ServerSettings.PEER_SILENCE),
            usual.requests(),
            usual.bytes(),
            new CongestionControl(settings.get(ServerSettings.PEER_CONGESTION_CONTROL)));
    boolean isEpoll = target.isEpoll();
    EventLoopGroup callLoop = loop("peer-calls", Thread.NORM_PRIORITY, isEpoll);
    callLoop.execute(ProcessorLag.SYSTEM::watchThisThread);
    EventLoopGroup bulkLoop = loop("peer-bulk", Thread.MIN_PRIORITY, isEpoll);
    EventLoopGroup replicaLoop =
        new DiskLoop.Group(
            1, new DefaultThreadFactory("peer-replicas", true, Thread.NORM_PRIORITY), io(isEpoll));
    EventLoopGroup secondaryLoops =
        new DiskLoop.Group(
            Math.min(MAX_SECONDARY_LOOPS, 2 * Runtime.getRuntime().availableProcessors()),
            new DefaultThreadFactory("secondary", true, Thread.NORM_PRIORITY),
            io(isEpoll));
    // These start now, since threads that start later inherit a priority that may have been
    // lowered.
    replicaLoop.execute(() -> {});
    secondaryLoops.forEach(loop -> loop.execute(() -> {}));
    Lanes lanes =
        new Lanes(
            Map.of(
                Lanes.CALLS,
                callLoop.next(),
                Lanes.BULK,
                bulkLoop.next(),
                Lanes.REPLICAS,
                replicaLoop.next()),
            Map.of(Lanes.REPLICAS, secondaryLoops));
    PeerServer server =
        new PeerServer(
            self,
            security,
            limits,
            lanes,
            target.eventLoops(),
            isEpoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class,
            new PeerServer.Serving(target.dataInFlight(), opener));

    Optional<HostPort> advertised = settings.get(ServerSettings.PEER_ADVERTISED_ADDRESS);
    List<EventLoopGroup> loops = List.of(callLoop, bulkLoop, secondaryLoops, replicaLoop);
    HostPort address;
    try {
      address = listen(server, settings.get(ServerSettings.PEER_ADDRESS), advertised.isPresent());
    } catch (SetupException e) {
      end(loops);
      throw e;
    }
    PeerLinks links =
        new PeerLinks(
            self,
            security,
            limits,
            lanes,
            isEpoll ? EpollSocketChannel.class : NioSocketChannel.class,
            peer -> membership.find(peer).flatMap(PeerNetworking::addressOf));
    return new PeerNetworking(
        server,
        links,
        new CallLinks(server, links, callLoop.next()),
        new CallLinks(server, links, bulkLoop.next()),
        new PeerMessages(server, links, replicaLoop.next(), "replica"),
        loops,
        address,
        advertised.orElse(address));
  }

  /** Returns the address with the port that it really has. */
  private static HostPort listen(PeerServer server, HostPort wanted, boolean isAnotherAdvertised)
      throws SetupException {
    try {
      InetSocketAddress resolved = wanted.resolve();
      if (!isAnotherAdvertised && resolved.getAddress().isAnyLocalAddress()) {
        throw new SetupException(
            "peer.address "
                + wanted
                + " is no address at which other servers reach this one; give the address of one"
                + " interface, or a peer.advertised-address");
      }
      return wanted.withPort(server.listen(resolved).getPort());
    } catch (UnknownHostException e) {
      throw new SetupException(
          "peer.address " + wanted + ": there is no host '" + wanted.host() + "'", e);
    } catch (IOException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
  }

  private static EventLoopGroup loop(String name, int priority, boolean isEpoll) {
    return new MultiThreadIoEventLoopGroup(
        1, new DefaultThreadFactory(name, true, priority), io(isEpoll));
  }

  private static IoHandlerFactory io(boolean isEpoll) {
    return isEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  private static Optional<InetSocketAddress> addressOf(Member member) {
    HostPort address = HostPort.parse(member.peer());
    return Optional.of(InetSocketAddress.createUnresolved(address.host(), address.port()));
  }

  PeerServer server() {
    return server;
  }

  PeerLinks links() {
    return links;
  }

  /** Calls to the other servers, and the topics that this one answers. */
  PeerCalls calls() {
    return calls;
  }

  /** Calls for background work, on separate connections and a separate thread. */
  PeerCalls bulk() {
    return bulk;
  }

  /** The messages between replicas, and their thread. */
  PeerMessages replicas() {
    return replicas;
  }

  /** Where this server listens, with the port that it really has. */
  HostPort address() {
    return address;
  }

  /** The address advertised to the other servers. */
  HostPort advertised() {
    return advertised;
  }

  @Override
  public void close() {
    links.close();
    server.close();
    end(loops);
  }

  private static void end(List<EventLoopGroup> loops) {
    for (EventLoopGroup loop : loops) {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
  }
}
