package io.sandrift.server.net.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.server.net.SmallFrames;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The pool of this server's outgoing connections to other servers. It has one connection for each
 * event loop, peer and lane (a kind of traffic with its own event loop). A connection is opened on
 * demand, and reopened after a pause if it was lost. Safe for all threads; a connection that is
 * returned for an event loop is used only on that event loop.
 */
public final class PeerLinks implements AutoCloseable {

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A firewall may have forgotten an idle connection, and a write lost there costs a replica. */
  private static final Duration CROSS_LANE_IDLE_TIMEOUT = Duration.ofMinutes(1);

  private final ServerId self;
  private final PeerSecurity security;
  private final Set<Channel> channels = ConcurrentHashMap.newKeySet();

  /**
   * A server that has lost only ZooKeeper keeps its leases over these, and so must stay in reach.
   */
  private final Map<ServerId, Channel> replicaChannels = new ConcurrentHashMap<>();

  private final Handshake handshake;
  private final PeerLimits limits;
  private final Lanes lanes;
  private final Class<? extends Channel> channelType;
  private final Function<ServerId, Optional<InetSocketAddress>> addresses;
  private final PeerAddressResolver names = new PeerAddressResolver();
  private final Map<PoolKey, OfLoop> loops = new ConcurrentHashMap<>();
  private final LongAdder failures = new LongAdder();
  private final PeerClocks clocks = new PeerClocks(DeadlineClock.SYSTEM);
  private final TimeoutStretch stretch = new TimeoutStretch();
  private volatile boolean isClosed;

  /**
   * @param lanes the lanes among the calling event loops
   * @param channelType the channel type that matches the calling event loops
   * @param addresses returns a server's peer address if known, resolved or not; called on event
   *     loops
   */
  public PeerLinks(
      ServerId self,
      PeerSecurity security,
      PeerLimits limits,
      Lanes lanes,
      Class<? extends Channel> channelType,
      Function<ServerId, Optional<InetSocketAddress>> addresses) {
    this(self, security, limits, lanes, channelType, addresses, PeerVersions.OURS);
  }

  /**
   * @param versions the protocol versions that this server speaks
   */
  PeerLinks(
      ServerId self,
      PeerSecurity security,
      PeerLimits limits,
      Lanes lanes,
      Class<? extends Channel> channelType,
      Function<ServerId, Optional<InetSocketAddress>> addresses,
      PeerVersions versions) {
    this.self = self;
    this.security = security;
    this.handshake = new Handshake(self, security.secret(), versions);
    this.limits = limits;
    this.lanes = lanes;
    this.channelType = channelType;
    this.addresses = addresses;
  }

  /** The factor for the timeouts of these connections, and of all that uses them. */
  public TimeoutStretch stretch() {
    return stretch;
  }

  ServerId self() {
    return self;
  }

  /**
   * Returns this event loop's connection to a peer, open or still connecting; null if the peer is
   * unknown or a connection has just failed. Call only on that event loop.
   */
  @Nullable PeerConnection find(EventLoop loop, ServerId peer) {
    return toLane(loop, loop).find(peer);
  }

  /** Returns an event loop's connections that the peers serve on another event loop's lane. */
  OfLoop toLane(EventLoop loop, EventLoop lane) {
    return loops.computeIfAbsent(new PoolKey(loop, lanes.nameOf(lane), false), OfLoop::new);
  }

  /** Returns a lane's second set of connections; see {@link PeerCalls#withLargeFrames}. */
  OfLoop forProbes(EventLoop lane) {
    return loops.computeIfAbsent(new PoolKey(lane, lanes.nameOf(lane), true), OfLoop::new);
  }

  /** Shortens the timeout of block requests to a server that was removed from a replica set. */
  public void suspect(ServerId peer) {
    onEachLoop(its -> its.suspect(peer));
  }

  /**
   * Pings over each connection that has carried block requests since the last call.
   *
   * @param listener gets each peer and reading, on the event loops
   */
  public void probe(BiConsumer<ServerId, LinkReading> listener) {
    onEachLoop(
        its ->
            List.copyOf(its.connections.entrySet())
                .forEach(to -> to.getValue().probe(read -> listener.accept(to.getKey(), read))));
  }

  /** How many requests the peers' disks have failed so far. */
  public long failedRequests() {
    return failures.sum();
  }

  /** Closes all connections, and opens no new ones. */
  @Override
  public void close() {
    isClosed = true;
    onEachLoop(OfLoop::close);
  }

  private Optional<InetSocketAddress> connectedAddress(ServerId peer) {
    return Optional.ofNullable(replicaChannels.get(peer))
        .filter(Channel::isActive)
        .map(channel -> (InetSocketAddress) channel.remoteAddress());
  }

  private void onEachLoop(Consumer<OfLoop> work) {
    loops.forEach(
        (way, its) -> {
          try {
            way.loop.execute(() -> work.accept(its));
          } catch (RejectedExecutionException e) {
            // The event loop has shut down, which closed its connections.
          }
        });
  }

  /**
   * @param lane the lane on which the peer serves the connection; empty for none
   */
  private record PoolKey(EventLoop loop, String lane, boolean isForProbes) {}

  /** Confined to its event loop. */
  final class OfLoop {

    private final EventLoop loop;
    private final String lane;

    /** Whether the lane is another event loop's. */
    private final boolean isCrossLane;

    private final boolean hasSmallFrames;

    private final Map<ServerId, PeerConnection> connections = new HashMap<>();
    private final Map<ServerId, Long> failedNanos = new HashMap<>();

    private OfLoop(PoolKey way) {
      this.loop = way.loop;
      this.lane = way.lane;
      this.hasSmallFrames = lane.equals(Lanes.CALLS) && !way.isForProbes;
      this.isCrossLane = !lane.equals(lanes.nameOf(loop));
    }

    @Nullable PeerConnection find(ServerId peer) {
      PeerConnection connection = connections.get(peer);
      if (isCrossLane && connection != null && connection.isIdleFor(CROSS_LANE_IDLE_TIMEOUT)) {
        connection.closeQuietly("it was idle");
      }
      if (connection != null && !connection.isClosed()) {
        return connection;
      }
      connections.remove(peer);
      Long failed = failedNanos.get(peer);
      if (isClosed || (failed != null && System.nanoTime() - failed < PAUSE_NANOS)) {
        return null;
      }
      Optional<InetSocketAddress> address = addresses.apply(peer).or(() -> connectedAddress(peer));
      if (address.isEmpty()) {
        return null;
      }
      PeerConnection made = connect(peer, address.get());
      if (made != null && !made.isClosed()) {
        connections.put(peer, made);
      }
      return made;
    }

    /**
     * Returns null if the event loop accepts no more connections, because this server is stopping.
     */
    private @Nullable PeerConnection connect(ServerId peer, InetSocketAddress address) {
      PeerConnection[] made = new PeerConnection[1];
      ChannelFuture connecting =
          new Bootstrap()
              .group(loop)
              .channel(channelType)
              .resolver(names)
              .option(ChannelOption.TCP_NODELAY, true)
              .option(ChannelOption.SO_KEEPALIVE, true)
              .option(
                  ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) limits.connectTimeout().toMillis())
              .handler(
                  new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                      made[0] = prepare(peer, channel);
                    }
                  })
              .connect(address);
      // The channel was registered on this same event loop, so it is already initialised.
      PeerConnection connection = made[0];
      if (connection == null) {
        return null;
      }
      connecting.addListener(
          done -> {
            stretch.setDown(
                peer,
                done.cause() instanceof ConnectException
                    && !(done.cause() instanceof ConnectTimeoutException));
            if (!done.isSuccess()) {
              failedNanos.put(peer, System.nanoTime());
              connection.close(inWords(done.cause()));
            }
          });
      return connection;
    }

    /** Describes a failure in plain words; Netty's message names its system call and the errno. */
    private static String inWords(Throwable failure) {
      String reason = failure instanceof NoRouteToHostException ? "no route to host: " : "";
      return String.valueOf(failure.getMessage())
          .replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "")
          .replaceFirst("^null: ", reason);
    }

    private PeerConnection prepare(ServerId peer, SocketChannel channel) {
      PeerConnection connection =
          new PeerConnection(peer, lane, handshake, limits, channel, failures, clocks, stretch);
      if (security.connecting() != null) {
        SslHandler tls = security.connecting().newHandler(channel.alloc());
        tls.setHandshakeTimeoutMillis(0); // the connection has its own timeout
        channel.pipeline().addLast(tls);
      } else {
        connection.decoder().sizeReceives(channel);
      }
      limits.congestionControl().use(channel);
      if (hasSmallFrames) {
        SmallFrames.use(channel);
      }
      channels.add(channel);
      if (!isCrossLane && lane.equals(Lanes.REPLICAS)) {
        replicaChannels.put(peer, channel);
      }
      channel.closeFuture().addListener(closed -> channels.remove(channel));
      channel.pipeline().addLast(connection.decoder(), connection);
      channel.closeFuture().addListener(closed -> closed(peer));
      return connection;
    }

    /**
     * When a lane's own connection closes, closes other loops' connections to that lane too. They
     * may be idle, and wouldn't notice that the peer's machine is gone.
     */
    private void closed(ServerId peer) {
      failedNanos.put(peer, System.nanoTime());
      if (!isCrossLane && !lane.isEmpty()) {
        onEachLoop(its -> its.closeIfCrossLaneTo(lane, peer));
      }
    }

    private void closeIfCrossLaneTo(String lost, ServerId peer) {
      PeerConnection connection = connections.get(peer);
      if (isCrossLane && lane.equals(lost) && connection != null) {
        connection.closeQuietly("the lane's connection was lost");
      }
    }

    void suspect(ServerId peer) {
      PeerConnection connection = connections.get(peer);
      if (connection != null && lane.isEmpty()) {
        connection.suspect();
      }
    }

    void close() {
      connections.values().forEach(connection -> connection.close("this server stops"));
      connections.clear();
    }
  }

  List<Channel> channels() {
    return List.copyOf(channels);
  }
}
