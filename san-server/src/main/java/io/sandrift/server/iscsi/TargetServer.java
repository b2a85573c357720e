package io.sandrift.server.iscsi;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.iscsi.codec.PduDecoder;
import io.sandrift.iscsi.codec.PduReceiveAllocator;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.server.iscsi.login.LoginOutcome;
import io.sandrift.server.iscsi.login.LoginPhase;
import io.sandrift.server.iscsi.login.LoginSettings;
import io.sandrift.server.iscsi.login.TargetDirectory;
import io.sandrift.server.iscsi.login.TextPhase;
import io.sandrift.server.iscsi.session.CommandMeter;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.iscsi.session.SessionLimits;
import io.sandrift.server.iscsi.session.SessionOwner;
import io.sandrift.server.net.DataInFlight;
import io.sandrift.server.net.ListenerOptions;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's iSCSI front end. It listens on the portals, accepts connections within the
 * configured limits, and owns all sessions and their event loops. Its methods are safe for all
 * threads.
 */
public final class TargetServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(TargetServer.class);

  /** The most that is received at once: the longest buffer that Netty pools. */
  private static final int RECEIVE_BYTES = 1 << 20;

  /** The longest data segment before anything else is agreed on (RFC 7143 clause 13.12). */
  private static final int LOGIN_SEGMENT_BYTES = 8192;

  /** Data-In waits while more than the upper mark is unsent, and resumes below the lower one. */
  private static final WriteBufferWaterMark SEND_MARKS =
      new WriteBufferWaterMark(512 * 1024, 1024 * 1024);

  /** How many unfinished logins may hold unusually long texts; bounds their memory. */
  static final int LONG_LOGINS = 512;

  private final PresentedTargets directory;
  private final TargetLimits limits;
  private final SessionLimits sessionLimits;
  private final LoginSettings loginSettings;
  private final SessionRegistry sessions;
  private final DataInFlight dataInFlight;
  private final SessionLoops eventLoops;

  /** Apart from the sessions' loops, so that a hung disk can't block a portal. */
  private final EventLoopGroup acceptLoop;

  private final boolean isEpoll = Epoll.isAvailable();
  private final List<Channel> portals = new ArrayList<>();

  private final OpenPortals openPortals = new OpenPortals();
  private final AddressQuota connections;
  private final ConnectionSlots logins;
  private final ConnectionSlots longLogins = new ConnectionSlots(LONG_LOGINS, this::isShared);
  private final ConnectionSlots discoveries;
  private final LoginQueue loginQueue = new LoginQueue();

  /** Addresses of servers that have relayed clients here. */
  private final Set<InetAddress> relays = ConcurrentHashMap.newKeySet();

  private volatile boolean isClosing;

  /** The addresses that many clients share, which are exempt from the limits for one address. */
  private final Predicate<InetAddress> proxies;

  private final TargetServices services;

  private final SessionOwner owner =
      new SessionOwner() {
        @Override
        public void attached(Session session) {
          services.watcher().began(session);
        }

        @Override
        public void ended(Session session) {
          sessions.leave(session);
          if (!session.identity().isDiscovery()) {
            services.watcher().ended(session);
            services.distribution().ended(session);
          }
        }

        @Override
        public CommandMeter meter() {
          return services.meter();
        }

        @Override
        public void targetReset(Session cause, boolean isCold) {
          String target = cause.identity().targetName();
          if (isCold && target != null) {
            dropSessions(target, "the target was reset");
            services.wasColdReset(target);
          }
        }
      };

  public TargetServer(
      PresentedTargets directory,
      TargetLimits limits,
      SessionLimits sessionLimits,
      LoginSettings loginSettings,
      Predicate<InetAddress> proxies,
      TargetServices services) {
    this.services = services;
    this.proxies = proxies;
    this.directory = directory;
    this.limits = limits;
    this.sessionLimits = sessionLimits;
    this.loginSettings = loginSettings;
    this.connections = new AddressQuota(limits.connections(), this::isShared);
    this.logins = new ConnectionSlots(this::maxUnfinishedLogins, this::isShared);
    this.discoveries = new ConnectionSlots(limits.discoveries(), this::isShared);
    this.sessions = new SessionRegistry(new AddressQuota(limits.sessions(), this::isShared));
    this.dataInFlight = new DataInFlight(limits.bytesInFlight());
    IoHandlerFactory io = isEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    this.eventLoops = new SessionLoops(0, io);
    this.acceptLoop =
        new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("portals", true), io);
  }

  /**
   * Begins to listen.
   *
   * @param advertised the advertised address, if initiators connect through port forwarding or a
   *     load balancer; null if they connect directly
   * @return the address that it listens on, with the port that the system chose if {@code address}
   *     has port 0
   * @throws IOException when it can't, with a message that says why and what to do
   */
  public InetSocketAddress listen(InetSocketAddress address, @Nullable TargetAddress advertised)
      throws IOException {
    Channel portal = bind(address, "portal", "portal");
    synchronized (portals) {
      portals.add(portal);
    }
    InetSocketAddress listening = (InetSocketAddress) portal.localAddress();
    openPortals.opened(listening, address, advertised);
    return listening;
  }

  /**
   * Begins to listen at a group portal, where logins are only redirected.
   *
   * @param advertised as for {@link #listen(InetSocketAddress, TargetAddress)}
   * @return ends the listening
   */
  public Closeable listenForGroup(InetSocketAddress address, @Nullable TargetAddress advertised)
      throws IOException {
    openPortals.openedForGroup(address, advertised);
    if (advertised == null && openPortals.listensEverywhereAt(address.getPort())) {
      return () -> {};
    }
    Channel portal = bind(address, "group portal", "address for it");
    return () -> portal.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
  }

  private Channel bind(InetSocketAddress address, String purpose, String setting)
      throws IOException {
    Class<? extends ServerChannel> type =
        isEpoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    Channel portal =
        new ListenerOptions(acceptLoop, eventLoops, type, SEND_MARKS, this::accept)
            .on(address, purpose, setting);
    portal.pipeline().addFirst(eventLoops.acceptor());
    return portal;
  }

  int portalGroup() {
    return services.portalGroup();
  }

  RefusalListener refusals() {
    return services.refusals();
  }

  /** From now on these targets, and no others, tell initiators to log in again later. */
  public void refuseLogins(Set<String> targetNames, String reason) {
    directory.refuseLogins(targetNames, reason);
  }

  /** All sessions, oldest first. */
  public List<Session> listSessions() {
    return sessions.list();
  }

  /** How many sessions there are, discovery aside. */
  public int sessionCount() {
    return sessions.sizeWithoutDiscovery();
  }

  /**
   * Ends all sessions of a target, such as one that is being deleted; completes when none of their
   * I/O is in flight.
   */
  public CompletableFuture<Void> dropSessions(String targetName, String reason) {
    return CompletableFuture.allOf(
        sessions.ofTarget(targetName).stream()
            .map(session -> session.dropWithNotice(reason))
            .toArray(CompletableFuture[]::new));
  }

  /** Stops listening, tells the initiators, and ends all sessions, within a few seconds. */
  public void endSessions() {
    if (isClosing) {
      return;
    }
    isClosing = true;
    synchronized (portals) {
      portals.forEach(portal -> portal.close().awaitUninterruptibly(1, TimeUnit.SECONDS));
      portals.clear();
    }
    CompletableFuture<?>[] ended =
        sessions.list().stream()
            .map(session -> session.dropWithNotice("the server stops"))
            .toArray(CompletableFuture[]::new);
    try {
      CompletableFuture.allOf(ended).orTimeout(5, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      LOG.warn("{} sessions did not end in time", sessions.size());
    }
  }

  /** Ends the sessions, and then the event loops. */
  @Override
  public void close() {
    endSessions();
    acceptLoop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
  }

  /** The memory budget of all connections, including those to and from other servers. */
  public DataInFlight dataInFlight() {
    return dataInFlight;
  }

  /** The event loops of all connections; they end with {@link #close}. */
  public SessionLoops eventLoops() {
    return eventLoops;
  }

  /** Whether they are native ones, so that other channels on them are of the right type. */
  public boolean isEpoll() {
    return isEpoll;
  }

  // ---- What connections use.

  private boolean isShared(InetAddress address) {
    return relays.contains(address) || proxies.test(address);
  }

  /** Records the address of a server that relays clients here. */
  void addRelay(InetAddress relay) {
    relays.add(relay);
  }

  private int maxUnfinishedLogins() {
    return limits.unfinishedLoginsBeside(sessions.size());
  }

  /** Slots for unfinished logins with long texts. */
  ConnectionSlots longLogins() {
    return longLogins;
  }

  LoginQueue loginQueue() {
    return loginQueue;
  }

  /** Slots for discovery sessions. */
  ConnectionSlots discoveries() {
    return discoveries;
  }

  PresentedTargets directory() {
    return directory;
  }

  ClientDistribution distribution() {
    return services.distribution();
  }

  /** The channel type for connections to other servers. */
  static Class<? extends SocketChannel> clientChannelType() {
    return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  TargetLimits limits() {
    return limits;
  }

  SessionLimits sessionLimits() {
    return sessionLimits;
  }

  public List<Session> sessionsOf(String targetName) {
    return sessions.ofTarget(targetName);
  }

  SessionRegistry sessions() {
    return sessions;
  }

  /**
   * @param from where the client is
   */
  Session createSession(
      SessionIdentity identity,
      LoginOutcome outcome,
      Supplier<Optional<String>> loginRefusal,
      Channel channel,
      InetAddress from) {
    Session session =
        new Session(
            new Session.Login(identity, outcome.parameters(), loginRefusal),
            sessionLimits.beside(sessionCount(), Runtime.getRuntime().maxMemory()),
            dataInFlight,
            channel,
            new TextPhase(
                outcome,
                initiator -> listing(channel, from, initiator),
                loginSettings.textLimits()),
            new Session.FirstNumbers(outcome.expCmdSn(), outcome.nextStatSn()),
            owner);
    if (!from.equals(((InetSocketAddress) channel.remoteAddress()).getAddress())) {
      session.relayedFor(from);
    }
    return session;
  }

  /**
   * The targets that the initiator may see, each listed at the portal that it has connected to,
   * since that one is known to be reachable. Multipath targets are listed at all portals that it
   * may reach.
   */
  private List<TargetDirectory.Entry> listing(
      Channel channel, InetAddress from, IscsiName initiator) {
    SocketAddress portal = channel.parent().localAddress();
    InetSocketAddress local = (InetSocketAddress) channel.localAddress();
    List<TargetAddress> reached = List.of(openPortals.reached(portal, local));
    return directory.list().stream()
        .filter(target -> services.guard().admits(target, initiator.value(), from))
        .map(
            target ->
                new TargetDirectory.Entry(
                    new IscsiName(target.name()),
                    target.multipath()
                        ? openPortals.paths(
                            portal,
                            local,
                            portalGroup(),
                            services.distribution().paths(target, reached.get(0)))
                        : reached))
        .toList();
  }

  private void accept(SocketChannel channel) {
    InetAddress from = channel.remoteAddress().getAddress();
    if (isClosing || !connections.take(from)) {
      LOG.warn(
          "connection from {} is closed: {} connections are the limit, and no address may have all;"
              + " raise limits.connections and the limit of open files",
          channel.remoteAddress(),
          limits.connections());
      channel.close();
      return;
    }
    channel.closeFuture().addListener(closed -> connections.leave(from));
    ConnectionSlots.Slot place = logins.enter(from, () -> evictIdleLogin(channel));
    if (place == null) {
      LOG.warn(
          "connection from {} is closed: {} unfinished logins are the limit",
          channel.remoteAddress(),
          maxUnfinishedLogins());
      channel.close();
      return;
    }
    PduDecoder decoder = new PduDecoder(PduDecoder.Sender.INITIATOR, LOGIN_SEGMENT_BYTES);
    channel.config().setRecvByteBufAllocator(new PduReceiveAllocator(decoder, RECEIVE_BYTES));
    PortalEnvironment environment =
        new PortalEnvironment(
            directory,
            services.distribution(),
            services.guard(),
            new PortalEnvironment.Arrival(
                channel.remoteAddress(),
                openPortals.reached(channel.parent().localAddress(), channel.localAddress()),
                openPortals.isGroup(channel.localAddress()),
                portalGroup()),
            channel,
            loginQueue);
    LoginPhase login = new LoginPhase(environment, loginSettings);
    ConnectionHandler handler = new ConnectionHandler(this, decoder, login, environment, place);
    channel.closeFuture().addListener(closed -> handler.leaveLogin());
    channel.pipeline().addLast(decoder, handler);
  }

  /** From any thread. */
  private void evictIdleLogin(SocketChannel channel) {
    LOG.info(
        "connection from {} is closed: it was silent, and others want to log in; {} unfinished"
            + " logins are the limit",
        channel.remoteAddress(),
        maxUnfinishedLogins());
    channel.close();
  }
}
