package io.sandrift.server.node;

import io.netty.channel.Channel;
import io.sandrift.load.link.Following;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.monitor.LoadMonitor;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.service.IntakeClaim;
import io.sandrift.load.service.NodeDirectory;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.service.NodeReport;
import io.sandrift.load.service.OperationalStatus;
import io.sandrift.load.service.ServiceMessage;
import io.sandrift.load.service.ServiceReporter;
import io.sandrift.load.view.ServerAvailability;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.load.view.TrendPoint;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.monitoring.metrics.CommandMetrics;
import io.sandrift.server.monitoring.metrics.LoadGauges;
import io.sandrift.server.monitoring.metrics.MeasuredServer;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.SamplerOptions;
import io.sandrift.server.monitoring.metrics.ServerSampler;
import io.sandrift.server.net.OwnLink;
import io.sandrift.server.net.peer.PeerTraffic;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.store.ExtentStore;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * Measures this server's load, publishes it through the load monitor, and gives access to the load
 * of all servers.
 *
 * <p>Counting begins at construction, before the portals open. {@link #start} runs the monitor once
 * the server is a member. Used by the node's thread; {@link #get} by any.
 */
final class NodeLoad implements AutoCloseable, Supplier<SystemLoad> {

  private static final double MICROS_PER_NANO = 1e-3;
  private static final long BITS_PER_MEGABIT = 1_000_000;

  private final ServerId self;
  private final Clock clock;
  private final Measurements measurements = new Measurements();
  private final ExtentStore store;
  private final MeasuredServer server;
  private final @Nullable ServiceReporter reporter;
  private final ServerSampler sampler;
  private final Qos qos;
  private final SimulatedLink link;
  private final LateParts late;
  private final CommandMetrics commands = new CommandMetrics(measurements);
  private volatile boolean hasLookedForLink;
  private volatile Optional<OwnLink> ownLink = Optional.empty();
  private final Membership membership;
  private final LoadMonitor monitor;
  private final NodeDirectory nodes;

  NodeLoad(
      NodeSettings settings,
      StorageStage storage,
      Disks disks,
      ClusterStage cluster,
      NodeAccess access,
      HostedLineages volumes,
      Clock clock)
      throws SetupException {
    CuratorFramework zookeeper = storage.zookeeper();
    this.self = storage.self();
    this.clock = clock;
    this.late = storage.late();
    this.store = disks.first().store();
    this.qos = access.qos();
    TargetPortals portals = cluster.portals();
    this.server = new MeasuredNode(self, disks, cluster, access.targets(), volumes, qos, this);
    this.membership = cluster.membership();
    this.reporter = reporter(settings);
    this.link =
        new SimulatedLink(
            () -> connections(cluster),
            settings.get(ServerSettings.LOAD_SIMULATED_LINK),
            DemoFiles.ofThisServer().map(DemoFiles::link).orElse(null));

    LoadGauges.register(measurements, portals.server().dataInFlight());
    this.sampler =
        new ServerSampler(
            self,
            server,
            commands,
            new SamplerOptions(
                settings.get(ServerSettings.LOAD_KNEE),
                settings.get(ServerSettings.LOAD_UNLOADED_LATENCY).toNanos() * MICROS_PER_NANO,
                settings.get(ServerSettings.LOAD_NETWORK_SPEED) * BITS_PER_MEGABIT),
            clock);
    this.monitor = newMonitor(zookeeper, cluster.membership());
    this.nodes = new NodeDirectory(zookeeper);
    LoadGauges.register(measurements, self, sampler, server, monitor);
    if (settings.get(ServerSettings.METRICS_JMX)) {
      measurements.showInJmx();
    }
  }

  /** The connections with hosts and with other servers. */
  private static List<Channel> connections(ClusterStage cluster) {
    return Stream.concat(
            cluster.portals().server().listSessions().stream().map(Session::channel),
            PeerTraffic.connections(cluster.peers().server(), cluster.peers().links()))
        .toList();
  }

  private @Nullable ServiceReporter reporter(NodeSettings settings) throws SetupException {
    String text = settings.get(ServerSettings.MONITOR_ADDRESS);
    if (text.isEmpty()) {
      return null;
    }
    int colon = text.lastIndexOf(':');
    String host = text.substring(0, colon);
    try {
      InetSocketAddress address =
          new InetSocketAddress(
              InetAddress.getByName(host), Integer.parseInt(text.substring(colon + 1)));
      if (!address.getAddress().isLoopbackAddress()) {
        throw new SetupException(
            "monitor.address "
                + text
                + " is on another machine; the control process of a node runs on the node itself,"
                + " at 127.0.0.1");
      }
      return new ServiceReporter(address, this::message);
    } catch (UnknownHostException e) {
      throw new SetupException("monitor.address " + text + ": no host '" + host + "'", e);
    } catch (IllegalArgumentException e) {
      throw new SetupException("monitor.address " + text + ": " + e.getMessage(), e);
    }
  }

  private LoadMonitor newMonitor(CuratorFramework zookeeper, Membership membership) {
    return new LoadMonitor(
        zookeeper,
        membership,
        self,
        this::sample,
        PressureFormula.DEFAULT,
        new ServerAvailability() {
          @Override
          public boolean isDraining(ServerId id) {
            return availability().takesNoSessions(id);
          }

          @Override
          public boolean isRemoved(ServerId id) {
            return availability().isRemoved(id);
          }

          @Override
          public Set<String> services(ServerId id) {
            return availability().services(id);
          }
        },
        clock);
  }

  private Sample sample() {
    qos.measure();
    return sampler.sample();
  }

  /** Starts measuring and publishing load. */
  void start() {
    monitor.start();
    nodes.start();
    link.start();
    ServiceReporter toNode = reporter;
    if (toNode != null) {
      toNode.start();
    }
  }

  private static Optional<OwnLink> linkOf(Member own) {
    return OwnLink.find(
        HostPort.parse(own.peer()).host(),
        own.portals().stream().map(portal -> HostPort.parse(portal).host()).toList());
  }

  /**
   * This server's link to the others. Unless it is simulated, it is empty on loopback, and until
   * the server is a member.
   */
  Optional<OwnLink> ownLink() {
    if (link.speed() > 0) {
      return Optional.of(link);
    }
    if (!hasLookedForLink) {
      for (Member member : membership.members()) {
        if (member.id().equals(self)) {
          ownLink = linkOf(member);
          hasLookedForLink = true;
        }
      }
    }
    return ownLink;
  }

  /** What follows a volume's session to another server; nothing before the data planner starts. */
  Following following(HostedLineage lineage) {
    return late.balanceAgent
        .find()
        .map(agent -> agent.following(lineage))
        .orElse(Following.NOTHING);
  }

  /** No server is known to be drained until this one is a member. */
  private ServerAvailability availability() {
    return late.distribution
        .find()
        .map(ServerAvailability.class::cast)
        .orElse(ServerAvailability.EVERYTHING);
  }

  /** Returns the directory of which servers share a machine. */
  NodeDirectory nodes() {
    return nodes;
  }

  /** The nodes that report themselves. */
  List<NodeReport> nodeReports() {
    return nodes.nodes();
  }

  private Optional<ServiceMessage> message() {
    Sample last = sampler.last();
    if (last == null) {
      return Optional.empty();
    }
    OperationalStatus status;
    if (!store.isHealthy()) {
      status = OperationalStatus.IMPAIRED;
    } else if (availability().isDraining(self)) {
      status = OperationalStatus.DRAINING;
    } else {
      status = OperationalStatus.SERVING;
    }
    return Optional.of(
        new ServiceMessage(
            self,
            status,
            availability().services(self),
            last,
            late.distribution.get().announcedIntakes(),
            null));
  }

  /** Registers an intake in this node's list; empty if no control process keeps such a list. */
  CompletableFuture<Optional<NodeIntake>> enter(IntakeClaim claim) {
    ServiceReporter toNode = reporter;
    return toNode == null
        ? CompletableFuture.completedFuture(Optional.empty())
        : toNode
            .ask(claim)
            .thenApply(report -> report.flatMap(node -> node.intake(claim.service())));
  }

  LoadMonitor monitor() {
    return monitor;
  }

  /** Whether a server is being drained. */
  boolean isDraining(ServerId id) {
    return availability().isDraining(id);
  }

  /** Whether that drain is a removal. */
  boolean isRemoved(ServerId id) {
    return availability().isRemoved(id);
  }

  /** Whether a server's latest sample says that its store accepts no writes. */
  boolean isStalled(ServerId server) {
    Sample sample = lastSample(server);
    return sample != null && sample.storeStalled() >= 1;
  }

  /** A server's current command latency relative to light load; 1 if unknown. */
  double slowdown(ServerId server) {
    Sample sample = lastSample(server);
    return sample == null || sample.unloadedP99Micros() <= 0 || sample.latencyP99Micros() <= 0
        ? 1
        : sample.latencyP99Micros() / sample.unloadedP99Micros();
  }

  @Nullable Sample lastSample(ServerId server) {
    ServerLoad known = get().find(server);
    return known == null ? null : known.sample();
  }

  /** How the system's load varied lately, oldest first. */
  List<TrendPoint> trend() {
    return monitor.trend();
  }

  /** The server's metrics registry. */
  Measurements measurements() {
    return measurements;
  }

  /** The system's load as known here; empty until the server has joined the cluster. */
  @Override
  public SystemLoad get() {
    return monitor.get();
  }

  @Override
  public void close() {
    if (reporter != null) {
      reporter.close();
    }
    nodes.close();
    monitor.close();
    link.close();
    measurements.close();
  }

  CommandMetrics commands() {
    return commands;
  }
}
