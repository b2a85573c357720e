package io.sandrift.server.net.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.sandrift.load.membership.ServerId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This server's connections to the others: one for each event loop, lane and peer, made when it is
 * needed and again, after a pause, when it was lost. Safe for all threads; what it returns for an
 * event loop is used on that event loop only.
 */
public final class PeerLinks implements AutoCloseable {

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A firewall may have forgotten an idle connection, and a write lost there costs a replica. */
  private static final Duration GUEST_IDLE_LIMIT = Duration.ofMinutes(1);

  private final ServerId self;
  private final PeerSecurity security;
  private final Handshake handshake;
  private final PeerLimits limits;
  private final Lanes lanes;
  private final Class<? extends Channel> channelType;
  private final Function<ServerId, Optional<InetSocketAddress>> addresses;
  private final PeerAddressResolver names = new PeerAddressResolver();
  private final Map<Way, OfLoop> loops = new ConcurrentHashMap<>();
  private volatile boolean isClosed;

  /**
   * @param lanes among the event loops that will ask
   * @param channelType that goes with the event loops that will ask
   * @param addresses where a server listens for others, if that is known, resolved or not; asked on
   *     event loops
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
   * @param versions that it speaks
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

  ServerId self() {
    return self;
  }

  /**
   * The connection of this event loop to a peer, open or on its way; null when the peer isn't known
   * or a connection has failed a moment ago. On that event loop.
   */
  @Nullable PeerConnection find(EventLoop loop, ServerId peer) {
    return toLane(loop, loop).find(peer);
  }

  /** An event loop's connections that the peers serve on the lane of another. */
  OfLoop toLane(EventLoop loop, EventLoop lane) {
    return loops.computeIfAbsent(new Way(loop, lanes.nameOf(lane)), OfLoop::new);
  }

  /** A server has been taken out of a set: block requests wait less long for it. */
  public void suspect(ServerId peer) {
    onEachLoop(its -> its.suspect(peer));
  }

  /** Closes all connections; there will be no others. */
  @Override
  public void close() {
    isClosed = true;
    onEachLoop(OfLoop::close);
  }

  private void onEachLoop(Consumer<OfLoop> work) {
    loops.forEach(
        (way, its) -> {
          try {
            way.loop.execute(() -> work.accept(its));
          } catch (RejectedExecutionException e) {
            // Its connections have ended with it.
          }
        });
  }

  /**
   * @param lane where the peer serves it; empty for none
   */
  private record Way(EventLoop loop, String lane) {}

  /** Confined to its event loop. */
  final class OfLoop {

    private final EventLoop loop;
    private final String lane;

    /** Whether the lane is another event loop's. */
    private final boolean isGuest;

    private final Map<ServerId, PeerConnection> connections = new HashMap<>();
    private final Map<ServerId, Long> failedNanos = new HashMap<>();

    private OfLoop(Way way) {
      this.loop = way.loop;
      this.lane = way.lane;
      this.isGuest = !lane.equals(lanes.nameOf(loop));
    }

    @Nullable PeerConnection find(ServerId peer) {
      PeerConnection connection = connections.get(peer);
      if (isGuest && connection != null && connection.isIdleFor(GUEST_IDLE_LIMIT)) {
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
      Optional<InetSocketAddress> address = addresses.apply(peer);
      if (address.isEmpty()) {
        return null;
      }
      PeerConnection made = connect(peer, address.get());
      if (made != null && !made.isClosed()) {
        connections.put(peer, made);
      }
      return made;
    }

    /** Null if the event loop takes no connections any more, as this server stops. */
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
      // Registered on this very event loop: the channel is initialised by now.
      PeerConnection connection = made[0];
      if (connection == null) {
        return null;
      }
      connecting.addListener(
          done -> {
            if (!done.isSuccess()) {
              failedNanos.put(peer, System.nanoTime());
              connection.close(inWords(done.cause()));
            }
          });
      return connection;
    }

    /** Netty names its system call, and the errno. */
    private static String inWords(Throwable failure) {
      return String.valueOf(failure.getMessage())
          .replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
    }

    private PeerConnection prepare(ServerId peer, SocketChannel channel) {
      PeerConnection connection = new PeerConnection(peer, lane, handshake, limits, channel);
      if (security.connecting() != null) {
        SslHandler tls = security.connecting().newHandler(channel.alloc());
        tls.setHandshakeTimeoutMillis(limits.connectTimeout().toMillis());
        channel.pipeline().addLast(tls);
      } else {
        connection.decoder().sizeReceives(channel);
      }
      limits.congestionControl().use(channel);
      channel.pipeline().addLast(connection.decoder(), connection);
      channel.closeFuture().addListener(closed -> closed(peer));
      return connection;
    }

    /** A guest's connection may be idle, and wouldn't notice that the peer's machine is gone. */
    private void closed(ServerId peer) {
      failedNanos.put(peer, System.nanoTime());
      if (!isGuest && !lane.isEmpty()) {
        onEachLoop(its -> its.closeIfGuestOf(lane, peer));
      }
    }

    private void closeIfGuestOf(String lost, ServerId peer) {
      PeerConnection connection = connections.get(peer);
      if (isGuest && lane.equals(lost) && connection != null) {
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
}
