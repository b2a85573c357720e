package io.sandrift.deploy.demo;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.server.node.setup.LocalZooKeeper;
import io.sandrift.server.node.setup.ZooKeeperAccess;
import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionMaps;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;

/**
 * The processes of a demo cluster. ZooKeeper runs in this process, and each server is a child
 * process, so that any server can be killed. Started by the command's thread; any thread may close
 * it.
 */
final class DemoCluster implements AutoCloseable {

  static final int REPLICAS = 2;
  static final Duration REPLICAS_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(12);
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(30);

  private final DemoDirectory directory;
  private final LocalZooKeeper zookeeper;
  private final CuratorFramework client;
  private final Membership membership;
  private final ZooKeeperVolumeCatalog catalog;
  private final List<DemoServer> servers = new CopyOnWriteArrayList<>();
  private final List<String> javaOptions;
  private volatile boolean isClosed;

  /**
   * @param zookeeper closed with this object
   * @param javaOptions for every server
   */
  DemoCluster(DemoDirectory directory, LocalZooKeeper zookeeper, List<String> javaOptions) {
    this.javaOptions = javaOptions;
    this.directory = directory;
    this.zookeeper = zookeeper;
    this.client = zookeeper.ensemble().client(SESSION_TIMEOUT);
    this.membership = new Membership(client);
    this.catalog = new ZooKeeperVolumeCatalog(client, InstantSource.system());
  }

  /**
   * Starts the servers, at the ports after {@code portal} and {@code admin}, and waits for them.
   */
  void start(int count, HostPort group, HostPort portal, HostPort admin, Consumer<String> tell)
      throws IOException, InterruptedException {
    synchronized (this) {
      client.start();
      membership.watch();
      for (int number = 1; number <= count && !isClosed; number++) {
        List<String> flags =
            flags(number, group, Ports.after(portal, number), Ports.after(admin, number));
        servers.add(DemoServer.start(directory, number, javaOptions, flags));
      }
    }
    // One recovery serves all servers.
    AtomicBoolean isTold = new AtomicBoolean();
    for (DemoServer server : servers) {
      awaitRegistered(
          server,
          advice -> {
            if (!isTold.getAndSet(true)) {
              tell.accept(advice);
            }
          });
    }
  }

  /** This process learns of a server's registration a moment after the server is ready. */
  private void awaitRegistered(DemoServer server, Consumer<String> tell)
      throws IOException, InterruptedException {
    server.awaitReady(READY_TIMEOUT, tell);
    Polling.within(READY_TIMEOUT, () -> isClosed || membership.find(server.id()).isPresent());
  }

  /** The options of {@code sandrift server} for the server with this number. */
  List<String> flags(int number, HostPort group, HostPort portal, HostPort admin) {
    List<String> flags = new ArrayList<>(List.of("--server-id", DemoDirectory.idOf(number)));
    flags.addAll(List.of("--data-dir", DemoDirectory.dataOf(directory.path(), number).toString()));
    flags.addAll(
        List.of("--store-disks", DemoDirectory.disksOf(directory.path(), number).toString()));
    flags.addAll(ZooKeeperAccess.flagsForEmbedded(directory.withZooKeeper()));
    flags.addAll(List.of("--zookeeper-connect", zookeeperAddress(), "--access-open"));
    flags.addAll(List.of("--portals", portal.toString()));
    flags.addAll(List.of("--portals-group", group.toString(), "--portals-group-mode", "none"));
    flags.addAll(List.of("--admin-address", admin.toString(), "--admin-require-token=false"));
    flags.addAll(List.of("--server-zone", "zone-" + number));
    return flags;
  }

  /** From now on, restarts each server that exits, after a pause, and reports it. */
  void restartOnExit(Duration pause, Consumer<String> tell) {
    ServerRestarts restarts = new ServerRestarts(pause, () -> isClosed, tell);
    for (DemoServer server : servers) {
      restarts.watch(
          server.id().value(),
          server,
          () -> {
            awaitRegistered(server, tell);
            return line(server);
          });
    }
  }

  List<DemoServer> servers() {
    return List.copyOf(servers);
  }

  /** The server's line in the banner. */
  String line(DemoServer server) throws IOException {
    Member member =
        membership
            .find(server.id())
            .orElseThrow(() -> new IOException(server.id() + " is down; its log says why"));
    return Banner.server(member, server.process().pid());
  }

  /** Empty while it isn't registered. */
  List<String> portalsOf(DemoServer server) {
    return membership.find(server.id()).map(Member::portals).orElse(List.of());
  }

  /** Whether another process than the killed one is ready. */
  boolean isBack(DemoServer server, Process killed) throws IOException {
    return !server.process().equals(killed) && server.isReady();
  }

  /** The admin APIs of the running servers. */
  List<HostPort> admins() {
    return servers.stream()
        .filter(server -> server.process().isAlive())
        .flatMap(server -> membership.find(server.id()).stream())
        .map(member -> HostPort.parse(member.admin()))
        .toList();
  }

  String zookeeperAddress() {
    return zookeeper.ensemble().connectString();
  }

  VolumeCatalog catalog() {
    return catalog;
  }

  /**
   * Creates a volume unless it exists, and waits until all servers present it, and for its copies.
   */
  void create(VolumeName name, long sizeBytes, Map<String, Object> properties)
      throws IOException, InterruptedException {
    create(List.of(name), sizeBytes, properties);
  }

  /** The same for several volumes. */
  void create(List<VolumeName> names, long sizeBytes, Map<String, Object> properties)
      throws IOException, InterruptedException {
    for (HostPort server : admins()) {
      for (VolumeName name : names) {
        new AdminRequests(server).create(name, sizeBytes, properties);
      }
    }
    Polling.within(REPLICAS_TIMEOUT, () -> names.stream().allMatch(this::isRedundant));
  }

  boolean isReplicated(VolumeName name) {
    return catalog.find(name).filter(volume -> volume.live().replicas() > 1).isPresent();
  }

  /** Whether the volume would survive the loss of any server. */
  boolean isRedundant(VolumeName volume) {
    return new PartitionMaps(client)
        .find(volume)
        .filter(map -> map.entries().stream().allMatch(entry -> entry.inSync().size() > 1))
        .isPresent();
  }

  /** Whether all copies are in sync, and each partition has its preferred primary. */
  boolean isSettled() {
    PartitionMaps maps = new PartitionMaps(client);
    return catalog.list().stream()
        .flatMap(volume -> maps.find(volume.name()).stream())
        .flatMap(map -> map.entries().stream())
        .allMatch(
            entry ->
                entry.inSync().containsAll(entry.replicas())
                    && entry.primary().equals(entry.preferredPrimary()));
  }

  /** Stops the servers first, because a clean stop needs ZooKeeper. */
  @Override
  public synchronized void close() {
    isClosed = true;
    CompletableFuture.allOf(
            servers.stream()
                .map(server -> server.stop(STOP_TIMEOUT))
                .toArray(CompletableFuture[]::new))
        .join();
    catalog.close();
    membership.close();
    client.close();
    zookeeper.close();
  }
}
