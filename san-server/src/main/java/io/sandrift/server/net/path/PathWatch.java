package io.sandrift.server.net.path;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.catalog.UnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the network paths from this server by pinging a few servers, portals and hosts, and
 * publishes the result in ZooKeeper when it changes. Silence alone means nothing, since a machine
 * may be off or ignore pings: a path is down only if another path to that machine works.
 *
 * <p>The thread {@code paths} owns the state, and {@code paths-zk} waits for ZooKeeper. Any thread
 * may call {@link #view}.
 */
public final class PathWatch implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PathWatch.class);
  private static final int FORMAT = 1;
  private static final int MAX_SERVERS = 4;
  private static final int MAX_HOSTS = 8;

  /** The size of the full-sized ping beyond a router, where the path's MTU is unknown. */
  private static final int ROUTED_MTU = 1280;

  private static final int LARGEST_MTU = 9216;

  /** A machine that stops or starts does so for all paths within this many rounds. */
  private static final int CONFIRMING_ROUNDS = 6;

  /** A fault ends sessions and registrations, so hosts and servers are pinged for an hour more. */
  private static final long MEMORY_ROUNDS = Duration.ofHours(1).dividedBy(PathQuality.ROUND);

  /** A server's IP addresses: for other servers, and for hosts in this server's subnets. */
  public record Addresses(String peer, List<String> portals) {}

  /** What the watch needs to know of its server. Called on {@code paths}. */
  public interface Surroundings {

    /** The other servers that are registered. The function gives a host name's address. */
    Map<ServerId, Addresses> servers(UnaryOperator<String> addressOf);

    boolean isRemoved(ServerId server);

    /** The addresses of the hosts that are logged in here. */
    Set<String> hosts();

    /** The servers that this one is split from. */
    Map<ServerId, PathFault> splits();

    boolean standsAside();
  }

  private static final class Probe {
    final PathQuality quality = new PathQuality();

    /** Null if the address is this machine's, or can't be pinged. */
    @Nullable Pinger pinger;

    long suspiciousRounds;

    /** Returns the fault once it has lasted beside a path that works. */
    Optional<PathFault> confirm(boolean worksOtherwise) {
      PathFault fault = quality.fault();
      suspiciousRounds = fault != null && worksOtherwise ? suspiciousRounds + 1 : 0;
      return Optional.ofNullable(suspiciousRounds >= CONFIRMING_ROUNDS ? fault : null);
    }

    /** Whether the other servers' paths there may be judged by this one. */
    boolean isModel() {
      return quality.isHealthy() && pinger != null && pinger.answersNewcomers();
    }

    int largeBytes() {
      return pinger == null ? Integer.MAX_VALUE : pinger.largeBytes();
    }

    boolean isNarrowed() {
      return pinger != null && pinger.hasJustMissedLarge() && quality.hasAnsweredLargeLately();
    }

    void close() {
      if (pinger != null) {
        pinger.close();
      }
    }
  }

  private record Seen(Addresses addresses, long round) {}

  private final ServerId self;
  private final boolean mayPing;
  private final ZnodeTable<PathReport> table;
  private final Worker thread;
  private final Worker waiting = new Worker("paths-zk");
  private final HostNameResolver names = new HostNameResolver(InetAddress::getByName);
  private final Map<String, Probe> probes = new HashMap<>();
  private final NavigableMap<ServerId, Seen> servers = new TreeMap<>();
  private final Map<String, Long> hostsSeen = new HashMap<>();
  private CompletableFuture<?> publishing = CompletableFuture.completedFuture(null);
  private long round;
  private boolean hasWarned;

  /** The report of this server's last run, so that a restart hides no fault. */
  private volatile PathReport before = PathReport.NONE;

  /** Confined to {@code paths-zk}. */
  private boolean hasReadBefore;

  private volatile PathView view = PathView.NONE;
  private volatile int narrowed;

  public PathWatch(ServerId self, CuratorFramework zookeeper, boolean mayPing) {
    this.thread = Worker.deferrable("paths");
    this.mayPing = mayPing;
    this.self = self;
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.PATHS.path(),
            new ZnodeTable.Format<>(
                report -> Json.stored(FORMAT, report),
                znode -> decode(znode.getData()),
                UnavailableException::new));
  }

  /**
   * @param onFaults runs in each round in which this server has a faulty path; must not block
   * @return to be woken now, and whenever a server registers
   */
  public OnDemandTask start(Surroundings around, Runnable onFaults) {
    table.start();
    return thread.whileNeeded(PathQuality.ROUND, () -> round(around, onFaults));
  }

  /**
   * How many hosts and portals have stopped answering large pings; unconfirmed, but known within a
   * second.
   */
  public int narrowed() {
    return narrowed;
  }

  public PathView view() {
    return view;
  }

  @Override
  public void close() {
    thread.execute(
        () -> {
          probes.values().forEach(Probe::close);
          thread.close();
        });
    waiting.close();
    names.close();
    table.close();
  }

  private boolean round(Surroundings around, Runnable onFaults) {
    round++;
    Map<ServerId, Addresses> running = around.servers(mayPing ? names::addressOf : host -> host);
    names.endRound();
    running.forEach((server, addresses) -> servers.put(server, new Seen(addresses, round)));
    servers.values().removeIf(seen -> round - seen.round() > MEMORY_ROUNDS);
    servers.keySet().removeIf(server -> !running.containsKey(server) && around.isRemoved(server));
    remember(around.hosts());
    PathReport own = measure(around, running.keySet());
    if (publishing.isDone() && !own.equals(table.cached(self.value()).orElse(PathReport.NONE))) {
      publishing = waiting.submit(() -> publish(own));
    }
    Map<ServerId, PathReport> reports = new HashMap<>(Map.of(self, own));
    running
        .keySet()
        .forEach(
            server -> reports.put(server, table.cached(server.value()).orElse(PathReport.NONE)));
    List<String> told = view.faultsAt(self);
    view = new PathView(reports);
    view.faultsAt(self).stream()
        .filter(fault -> !told.contains(fault))
        .forEach(fault -> LOG.warn("A fault of the network: {}", fault));
    if (!own.missed().isEmpty() || !own.peers().isEmpty()) {
      onFaults.run();
    }
    return !servers.isEmpty();
  }

  /** A report that can't be read counts as absent, so that its server replaces it. */
  private static @Nullable PathReport decode(byte[] stored) {
    try {
      return Json.readStored(stored, FORMAT, PathReport.class);
    } catch (IOException e) {
      return null;
    }
  }

  private void publish(PathReport own) {
    if (!hasReadBefore) {
      before = table.read(self.value()).orElse(PathReport.NONE);
      hasReadBefore = true;
    }
    table.put(self.value(), own);
  }

  private void remember(Set<String> hosts) {
    hostsSeen.entrySet().removeIf(seen -> round - seen.getValue() > MEMORY_ROUNDS);
    for (String host : hosts) {
      if (hostsSeen.size() < MAX_HOSTS || hostsSeen.containsKey(host)) {
        hostsSeen.put(host, round);
      }
    }
  }

  private PathReport measure(Surroundings around, Set<ServerId> running) {
    // Each server watches those that follow it, so all are watched.
    Map<ServerId, Addresses> watched = new HashMap<>();
    Stream.concat(
            servers.tailMap(self).entrySet().stream(), servers.headMap(self).entrySet().stream())
        .limit(MAX_SERVERS)
        .forEach(each -> watched.put(each.getKey(), each.getValue().addresses()));
    Set<String> hostSide = new HashSet<>(view.hosts().limit(MAX_HOSTS).toList());
    watched.values().forEach(each -> hostSide.addAll(each.portals()));
    Set<String> peerSide =
        watched.values().stream().map(Addresses::peer).collect(Collectors.toSet());
    hostSide.removeAll(peerSide);
    ping(Stream.concat(hostSide.stream(), peerSide.stream()).collect(Collectors.toSet()));

    narrowed = (int) hostSide.stream().map(this::probe).filter(Probe::isNarrowed).count();
    Map<String, Integer> reached = new HashMap<>();
    Map<String, PathFault> missed = new HashMap<>();
    for (String address : hostSide) {
      Probe probe = probe(address);
      faultOfHost(address, probe).ifPresent(fault -> missed.put(address, fault));
      if (probe.isModel()) {
        reached.put(address, probe.quality.hasAnsweredLargeLately() ? probe.largeBytes() : 0);
      }
    }
    Map<String, PathFault> peers = new HashMap<>();
    around.splits().forEach((server, fault) -> peers.put(server.value(), fault));
    watched.forEach(
        (server, its) ->
            faultOfPeer(its, reached.keySet(), running.contains(server))
                .ifPresent(fault -> peers.put(server.value(), fault)));
    return new PathReport(hostsSeen.keySet(), reached, missed, peers, around.standsAside());
  }

  private Optional<PathFault> faultOfHost(String address, Probe probe) {
    boolean passesLarge = view.isReached(address, probe.largeBytes());
    probe.quality.compare(passesLarge);
    return probe.confirm(
        probe.quality.fault() == PathFault.LARGE_FRAMES
            ? passesLarge
            : view.isReached(address, 0) && (probe.quality.hasAnswered() || before.knows(address)));
  }

  private Optional<PathFault> faultOfPeer(
      Addresses server, Set<String> reached, boolean isRegistered) {
    Probe probe = probe(server.peer());
    if (!isRegistered
        && probe.quality.isHealthy()
        && server.portals().stream()
            .map(each -> probe(each).quality)
            .anyMatch(its -> its.hasAnswered() && its.fault() == PathFault.DOWN)) {
      // Its cable for copies works, and the one for hosts and votes doesn't.
      return Optional.of(PathFault.DOWN);
    }
    PathFault fault = probe.quality.fault();
    Optional<PathFault> confirmed =
        probe.confirm(
            probe.quality.hasAnswered() && !Collections.disjoint(server.portals(), reached));
    return fault == PathFault.DOWN ? confirmed : Optional.ofNullable(fault);
  }

  private void ping(Set<String> addresses) {
    probes.forEach(
        (address, probe) -> {
          if (!addresses.contains(address)) {
            probe.close();
          }
        });
    probes.keySet().retainAll(addresses);
    if (round % PathQuality.RECOVERY_ROUNDS == 0) {
      probes.values().removeIf(probe -> probe.pinger == null); // It may have a route by now.
    }
    for (String address : addresses) {
      Probe probe = probe(address);
      if (probe.pinger != null) {
        probe.pinger.nextRound().ifPresent(probe.quality::note);
      }
    }
  }

  private Probe probe(String address) {
    return probes.computeIfAbsent(address, this::open);
  }

  private Probe open(String text) {
    Probe probe = new Probe();
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(text);
    try {
      if (mayPing
          && address != null
          && !address.isLoopbackAddress()
          && NetworkInterface.getByInetAddress(address) == null) {
        NetworkInterface link =
            NetworkInterface.networkInterfaces()
                .filter(
                    each ->
                        each.getInterfaceAddresses().stream()
                            .anyMatch(own -> adjoins(own, address)))
                .findFirst()
                .orElse(null);
        probe.pinger =
            new Pinger(address, link == null ? ROUTED_MTU : Math.min(link.getMTU(), LARGEST_MTU));
      }
    } catch (IOException e) {
      if (!hasWarned) {
        hasWarned = true;
        LOG.warn(
            "The path to {} isn't watched: {}. Pings need a route and CAP_NET_RAW",
            text,
            e.getMessage());
      }
    }
    return probe;
  }

  private static boolean adjoins(InterfaceAddress own, InetAddress other) {
    return new IpSubnetFilterRule(
            own.getAddress(), own.getNetworkPrefixLength(), IpFilterRuleType.ACCEPT)
        .matches(new InetSocketAddress(other, 0));
  }
}
