package io.sandrift.server.hosting;

import io.sandrift.server.hosting.fencing.LoginZnodes;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.SimulatedServer.Placed;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.placement.InitialPlacement;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.space.ClusterSpace;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;

/**
 * Leads {@linkplain SimulatedServer simulated servers} through the events of a cluster's life, and
 * measures ZooKeeper in each; run by {@code large-cluster}. Volumes have 64 partitions of two
 * replicas.
 *
 * <p>All servers share this machine with ZooKeeper, so the time of an event is too long.
 * ZooKeeper's requests and processor time aren't.
 */
public final class LargeClusterBench {
  private static final int VOLUMES_PER_SERVER = 100;

  private static final int OPENED_VOLUMES = 500;
  private static final long TIMEOUT_SECONDS = 300;

  private final int port;
  private final ProcessHandle process;
  private final Ensemble ensemble;
  private final CuratorFramework zookeeper;
  private final Map<ServerId, SimulatedServer> byId = new HashMap<>();
  private final List<SimulatedServer> servers;
  private final List<Placed> volumes = Collections.synchronizedList(new ArrayList<>());
  private final Executor threads = Executors.newFixedThreadPool(100);
  private final AtomicInteger repeated = new AtomicInteger();
  private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);
  private final LongAccumulator suspects = new LongAccumulator(Math::max, 0);

  private LargeClusterBench(int port, long pid, int count) {
    if (count < 3) {
      throw new IllegalArgumentException("3 servers at least, not " + count);
    }
    this.port = port;
    process = ProcessHandle.of(pid).orElseThrow();
    ensemble = Ensemble.at("127.0.0.1:" + port);
    zookeeper = ensemble.client(Duration.ofSeconds(40));
    servers =
        IntStream.range(0, count)
            .mapToObj(i -> new SimulatedServer(new ServerId("server-" + i), ensemble))
            .toList();
    servers.forEach(server -> byId.put(server.id, server));
  }

  /** ZOOKEEPERS_PORT ZOOKEEPERS_PID SERVERS all|loss */
  public static void main(String[] arguments) {
    try {
      new LargeClusterBench(
              Integer.parseInt(arguments[0]),
              Long.parseLong(arguments[1]),
              Integer.parseInt(arguments[2]))
          .run(arguments[3].equals("loss"));
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void run(boolean isOnlyLoss) throws Exception {
    int count = servers.size() * VOLUMES_PER_SERVER;
    System.out.printf(
        "%n%d servers, %d volumes, %d sessions; load %.1f on %d processors%n%n",
        servers.size(),
        count,
        servers.size() * SimulatedServer.SESSIONS,
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        Runtime.getRuntime().availableProcessors());
    System.out.println(
        "| Event | Time | ZooKeeper's processor time | The servers' | Requests | MB answered"
            + " | Slowest answer | Repeated | Suspect servers | Lost connections |");
    System.out.println("|---|---|---|---|---|---|---|---|---|---|");
    zookeeper.start();
    create(0);
    inParallel(IntStream.range(1, count).boxed().toList(), this::create).join();
    servers.forEach(SimulatedServer::join);
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(this::probe, 0, 200, TimeUnit.MILLISECONDS);

    SimulatedServer last = servers.get(servers.size() - 1);
    List<Placed> held =
        volumes.stream().filter(placed -> placed.map().servers().contains(last.id)).toList();
    inParallel(servers, server -> server.followCatalog(servers.size())).join();
    if (isOnlyLoss) {
      all(held.stream().map(this::logInAll)).join();
    } else {
      runOrdinaryEvents(last, held);
    }
    SimulatedLoss loss = new SimulatedLoss(last.id, byId);
    held.forEach(placed -> loss.add(placed, hostsOf(placed).mapToObj(this::serverOf).toList()));
    // Answers come in order: after this one, all watches are set.
    all(servers.stream().map(server -> LoginZnodes.ask(server.zookeeper.checkExists(), "/"))).join();
    CompletableFuture.runAsync(System::gc, after(2000)).join();
    row("a server of " + held.size() + " volumes is lost", loss::begin);
    loss.report(new PartitionMaps(zookeeper));
    System.out.printf(
        "%nZooKeeper has %d znodes with %d MB of data.%n",
        figure("zk_znode_count"), figure("zk_approximate_data_size") / 1_000_000);
  }

  private void runOrdinaryEvents(SimulatedServer last, List<Placed> held) throws Exception {
    row(
        "one server loads the catalog",
        () -> CompletableFuture.runAsync(new CatalogCache(zookeeper)::start));
    row("nothing happens", () -> CompletableFuture.runAsync(() -> {}, after(5000)));
    row(
        "all read the catalog, as after an election in ZooKeeper",
        () -> inParallel(servers, server -> server.readCatalog(volumes)));
    row("all hosts log in at once", () -> all(volumes.stream().map(this::logInAll)));
    List<Placed> opened = held.stream().limit(OPENED_VOLUMES).toList();
    row(
        "one server opens %d of its %d volumes".formatted(opened.size(), held.size()),
        () -> CompletableFuture.runAsync(() -> opened.forEach(last::open)));
  }

  private void create(int number) {
    ZooKeeperVolumeCatalog catalog = new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC());
    Volume volume = catalog.create(VolumeSpec.of(new VolumeName("v" + number), 1L << 30)).volume();
    Map<ServerId, PlacementTopology.Site> sites = new HashMap<>();
    servers.forEach(server -> sites.put(server.id, new PlacementTopology.Site(server.id.value(), 1)));
    LineageSpec spec = LineageSpec.of(volume);
    // As after the volume's first use.
    List<PartitionState> entries =
        InitialPlacement.of(spec, 2, sites, ClusterSpace.UNKNOWN).stream()
            .map(entry -> entry.next(entry.inSync()))
            .toList();
    volumes.add(new Placed(volume, new PartitionMaps(zookeeper).findOrPlace(spec, () -> entries)));
  }

  private CompletableFuture<?> logInAll(Placed placed) {
    return all(
        hostsOf(placed)
            .mapToObj(host -> untilDone(() -> serverOf(host).logIn(placed, "host " + host))));
  }

  private IntStream hostsOf(Placed placed) {
    return IntStream.iterate(
        Integer.parseInt(placed.volume().name().toString().substring(1)),
        host -> host < servers.size() * SimulatedServer.SESSIONS,
        host -> host + volumes.size());
  }

  private SimulatedServer serverOf(int host) {
    return servers.get(host / SimulatedServer.SESSIONS);
  }

  private void row(String event, Supplier<CompletableFuture<?>> begin) throws Exception {
    long requests = figure("zk_packets_received");
    long bytes = figure("zk_response_bytes");
    Duration used = process.info().totalCpuDuration().orElseThrow();
    Duration usedHere = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    slowestNanos.reset();
    suspects.reset();
    long began = System.nanoTime();
    begin.get().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    System.out.printf(
        "| %s | %.1f s | %.1f s | %.1f s | %d | %d | %.2f s | %d | %d | %d |%n",
        event,
        (System.nanoTime() - began) / 1e9,
        secondsSince(used, process),
        secondsSince(usedHere, ProcessHandle.current()),
        figure("zk_packets_received") - requests,
        (figure("zk_response_bytes") - bytes) / 1_000_000,
        slowestNanos.get() / 1e9,
        repeated.getAndSet(0),
        suspects.get(),
        servers.stream().mapToInt(server -> server.lostConnections.getAndSet(0)).sum());
  }

  private static double secondsSince(Duration used, ProcessHandle process) {
    return process.info().totalCpuDuration().orElseThrow().minus(used).toMillis() / 1e3;
  }

  /** What one server sees meanwhile. Its lease needs two answers within 5 s. */
  private void probe() {
    long asked = System.nanoTime();
    LoginZnodes.ask(servers.get(0).zookeeper.checkExists(), "/")
        .whenComplete((answer, failure) -> slowestNanos.accumulate(System.nanoTime() - asked));
    suspects.accumulate(servers.get(0).suspects());
  }

  private long figure(String name) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.getOutputStream().write("mntr".getBytes(StandardCharsets.US_ASCII));
      String all = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      return Long.parseLong(all.split("\n" + name + "\t")[1].split("\n")[0]);
    }
  }

  private CompletableFuture<Void> untilDone(Supplier<CompletableFuture<?>> attempt) {
    return CompletableFuture.allOf(attempt.get())
        .exceptionallyComposeAsync(
            failure -> {
              repeated.incrementAndGet();
              return untilDone(attempt);
            },
            after(1000));
  }

  private Executor after(long millis) {
    return CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, threads);
  }

  private <T> CompletableFuture<?> inParallel(List<T> items, Consumer<T> work) {
    return all(
        items.stream().map(item -> CompletableFuture.runAsync(() -> work.accept(item), threads)));
  }

  private static CompletableFuture<?> all(Stream<? extends CompletableFuture<?>> each) {
    return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new));
  }
}
