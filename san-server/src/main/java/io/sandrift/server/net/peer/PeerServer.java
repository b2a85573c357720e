package io.sandrift.server.net.peer;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.net.DataInFlight;
import io.sandrift.server.net.ListenerOptions;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens for other servers, and serves their block requests and calls. Started and closed by the
 * node; its directories are safe for all threads.
 */
public final class PeerServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

  /** The most connections from all peers together: more than twice event loops times servers. */
  private static final int MAX_CONNECTIONS = 16384;

  private static final WriteBufferWaterMark SEND_MARKS = new WriteBufferWaterMark(4 << 20, 8 << 20);

  private final PeerSecurity security;
  private final Handshake handshake;
  private final PeerLimits limits;
  private final Lanes lanes;
  private final EventLoopGroup eventLoops;
  private final Class<? extends ServerChannel> channelType;
  private final Map<VolumeId, LineageGates> volumes = new ConcurrentHashMap<>();
  private final TopicHandlers topics;
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
  private final AtomicInteger count = new AtomicInteger();
  private final Serving serving;
  private @Nullable Channel listening;

  /**
   * What serving other servers' reads and writes needs.
   *
   * @param dataInFlight the memory budget for their requests
   * @param opener opens a lineage that isn't published. It doesn't block, and completes soon, once
   *     the lineage is published or has failed to open
   */
  public record Serving(
      DataInFlight dataInFlight, Function<VolumeId, CompletableFuture<?>> opener) {}

  private volatile boolean isClosed;

  /**
   * @param lanes serve the traffic that other servers send on lanes
   * @param eventLoops serve all other traffic; the caller shuts them down after closing this server
   * @param channelType the channel type that matches the event loops
   */
  public PeerServer(
      ServerId self,
      PeerSecurity security,
      PeerLimits limits,
      Lanes lanes,
      EventLoopGroup eventLoops,
      Class<? extends ServerChannel> channelType,
      Serving serving) {
    this(self, security, limits, lanes, eventLoops, channelType, serving, PeerVersions.OURS);
  }

  /**
   * @param versions the protocol versions that this server speaks
   */
  PeerServer(
      ServerId self,
      PeerSecurity security,
      PeerLimits limits,
      Lanes lanes,
      EventLoopGroup eventLoops,
      Class<? extends ServerChannel> channelType,
      Serving serving,
      PeerVersions versions) {
    this.serving = serving;
    this.security = security;
    this.handshake = new Handshake(self, security.secret(), versions);
    this.topics = new TopicHandlers(self);
    this.limits = limits;
    this.lanes = lanes;
    this.eventLoops = eventLoops;
    this.channelType = channelType;
  }

  DataInFlight dataInFlight() {
    return serving.dataInFlight();
  }

  /**
   * Starts to listen.
   *
   * @return the address, with the port that the system chose if {@code address} has port 0
   * @throws IOException if binding fails, saying why and what to do
   */
  public synchronized InetSocketAddress listen(InetSocketAddress address) throws IOException {
    listening =
        new ListenerOptions(eventLoops, channelType, SEND_MARKS, this::accept)
            .on(address, "peer address", "peer.address");
    // Accepted connections inherit the algorithm, so they never start with the system's
    // default.
    limits.congestionControl().use(listening);
    return (InetSocketAddress) listening.localAddress();
  }

  /** Serves this volume's partitions from now on. */
  public void publish(VolumeId id, LineageGates volume) {
    volumes.put(id, volume);
  }

  /** Stops serving the volume's partitions. */
  public void withdraw(VolumeId id) {
    volumes.remove(id);
  }

  CompletableFuture<?> open(VolumeId id) {
    return serving.opener().apply(id);
  }

  TopicHandlers topics() {
    return topics;
  }

  @Nullable LineageGates volume(VolumeId id) {
    return volumes.get(id);
  }

  EventLoopGroup eventLoops() {
    return eventLoops;
  }

  Lanes lanes() {
    return lanes;
  }

  /** Stops listening, and closes all connections. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    if (listening != null) {
      listening.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
    connections.forEach(Channel::close);
  }

  private void accept(SocketChannel channel) {
    if (isClosed || count.incrementAndGet() > MAX_CONNECTIONS) {
      count.decrementAndGet();
      LOG.warn(
          "Closing the connection from {}: the limit is {} connections from other servers",
          channel.remoteAddress(),
          MAX_CONNECTIONS);
      channel.close();
      return;
    }
    connections.add(channel);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              connections.remove(channel);
              count.decrementAndGet();
            });
    if (security.accepting() != null) {
      channel.pipeline().addLast(security.accepting().newHandler(channel.alloc()));
    }
    PeerFrameDecoder decoder =
        new PeerFrameDecoder((kind, header, at, length) -> null, Handshake.MAX_BYTES);
    if (security.accepting() == null) {
      decoder.sizeReceives(channel);
    }
    limits.congestionControl().use(channel);
    channel
        .pipeline()
        .addLast(decoder, new ServingHandler(this, handshake, decoder, limits, channel));
  }

  List<Channel> channels() {
    return List.copyOf(connections);
  }
}
