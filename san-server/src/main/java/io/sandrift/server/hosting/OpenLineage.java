package io.sandrift.server.hosting;

import io.netty.channel.EventLoop;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.MapSource;
import io.sandrift.server.block.NexusEpochs;
import io.sandrift.server.block.NexusGate;
import io.sandrift.server.block.ReadCounts;
import io.sandrift.server.block.Route;
import io.sandrift.server.block.WriteLease;
import io.sandrift.server.hosting.fencing.LoginZnodes;
import io.sandrift.server.hosting.fencing.NexusScope;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.NexusLogin;
import io.sandrift.server.net.peer.PeerLinks;
import io.sandrift.server.net.peer.PeerPrimary;
import io.sandrift.server.replication.LineageReplicas;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMapFollower;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The runtime state of a lineage (a volume with its snapshots and clones) that is open on this
 * server: its local replicas, its partition map, and for each login a route to all of its
 * partitions. Opened, changed and closed on {@link CatalogFollower}'s thread; queried on any
 * thread.
 */
final class OpenLineage implements ClosableLineage, AutoCloseable {

  /** How long a login waits for the primaries to fence the requests of an earlier login. */
  private static final Duration FENCING_TIMEOUT = Duration.ofSeconds(1);

  static final Duration ZOOKEEPER_TIMEOUT = Duration.ofSeconds(10);

  /**
   * One login's route to the data of its view.
   *
   * @param release ends the login; to be run once its I/O has ended
   * @param settled completes after the release, when none of its writes can reach a primary any
   *     more
   */
  record LoginPath(
      Route route, NexusLogin login, Runnable release, CompletableFuture<Void> settled) {

    long viewNumber() {
      return login.viewNumber();
    }
  }

  /** What the routes of all lineages at this server have in common. */
  record Routing(ServerId self, PeerLinks links, Duration timeout) {}

  private final ServerId self;
  private final StripeLayout layout;
  private final LineageGates owned;
  private final LineageReplicas replicas;
  private final ExtentUsage extents;
  private final PartitionMapFollower follower;
  private final MapSource maps;
  private final PeerLinks links;
  private final NexusEpochs epochs;
  private final Duration timeout;
  private final ReadCounts reads = new ReadCounts();
  private volatile LineageSpec volume;

  /** The logins at this server, until nothing that they wrote can reach a primary any more. */
  private final Map<NexusLogin, Route> logins = new ConcurrentHashMap<>();

  private final AtomicLong keptUntilNanos;

  OpenLineage(
      LineageSpec volume,
      StripeLayout layout,
      LineageGates owned,
      LineageReplicas replicas,
      ExtentUsage extents,
      PartitionMapFollower follower,
      NexusEpochs epochs,
      Routing routing) {
    this.keptUntilNanos = new AtomicLong(System.nanoTime());
    this.volume = volume;
    this.self = routing.self();
    this.layout = layout;
    this.owned = owned;
    this.replicas = replicas;
    this.extents = extents;
    this.follower = follower;
    this.maps = replicas.maps();
    this.links = routing.links();
    this.epochs = epochs;
    this.timeout = routing.timeout();
  }

  /** Starts watching the partition map. */
  void start() {
    follower.start();
  }

  @Override
  public LineageSpec spec() {
    return volume;
  }

  @Override
  public ReadCounts reads() {
    return reads;
  }

  /** The lineage's branches and points, as far as this server knows them. */
  Lineage lineage() {
    return owned.snapshotGate().lineage();
  }

  /** Reloads the lineage's branches and snapshot points from ZooKeeper. Blocks. */
  void catchUp() {
    await(owned.snapshotGate().refresh());
  }

  /**
   * Waits for an answer from ZooKeeper.
   *
   * @throws CatalogException if the request fails or times out
   */
  <T> T await(CompletableFuture<T> answer) {
    try {
      return answer.get(ZOOKEEPER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(
          "interrupted while volume '" + volume.name() + "' was opened", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new UnavailableException(
          "volume '" + volume.name() + "' can't be opened now (" + e.getMessage() + ")", e);
    }
  }

  /** Applies a changed name, size or number of replicas. */
  void become(LineageSpec changed) {
    volume = changed;
    replicas.become(changed);
  }

  @Override
  public LineageGates gates() {
    return owned;
  }

  @Override
  public ExtentUsage extents() {
    return extents;
  }

  @Override
  public PartitionMap map() {
    return maps.current();
  }

  @Override
  public CompletableFuture<PartitionMap> refresh() {
    return follower.refresh(follower.current());
  }

  @Override
  public CompletableFuture<?> refreshBeforeFreeing() {
    return refresh().thenCompose(replicas::beforeFreeing);
  }

  @Override
  public LineageReplicas replicas() {
    return replicas;
  }

  /** Keeps the lineage open for at least the given time. */
  void keepFor(Duration time) {
    keptUntilNanos.accumulateAndGet(
        System.nanoTime() + time.toNanos(), (one, other) -> one - other > 0 ? one : other);
  }

  @Override
  public boolean isInUse() {
    return owned.hasNexuses() || keptUntilNanos.get() - System.nanoTime() > 0;
  }

  @Override
  public Map<String, Long> closedLogins() {
    Map<String, Long> closed = new HashMap<>();
    logins.forEach(
        (login, route) -> {
          if (route.isClosed()) {
            closed.merge(login.nexus(), login.epoch(), Math::max);
          }
        });
    return closed;
  }

  /**
   * Opens this server's own route to a target, for reads and flushes. Blocks on ZooKeeper, but not
   * on other servers: they may be waiting for this one.
   */
  LoginPath openOwn(NexusScope scope, long viewNumber, EventLoop loop) {
    return await(openFirst(scope.ownNexus(self), viewNumber, WriteLease.NONE, loop));
  }

  /** Logs in a nexus that has no earlier login to fence, and so doesn't wait for other servers. */
  CompletableFuture<LoginPath> openFirst(
      String nexus, long viewNumber, WriteLease lease, EventLoop loop) {
    return begin(nexus, () -> viewNumber, lease, Trace.NONE, loop, () -> {})
        .thenApply(
            way -> {
              way.route().open();
              return way;
            });
  }

  /**
   * Logs a nexus in; see {@code NexusOpener}.
   *
   * @param viewNumber called after the nexus has got its epoch
   */
  CompletableFuture<LoginPath> open(
      String nexus,
      LongSupplier viewNumber,
      WriteLease lease,
      Trace trace,
      EventLoop loop,
      Runnable onFenced) {
    // At a primary that doesn't answer now, the earlier login is fenced before the first request.
    return begin(nexus, viewNumber, lease, trace, loop, onFenced)
        .thenCompose(
            way ->
                way.route()
                    .open()
                    .completeOnTimeout(null, FENCING_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .thenApply(reached -> way));
  }

  private CompletableFuture<LoginPath> begin(
      String nexus,
      LongSupplier viewNumber,
      WriteLease lease,
      Trace trace,
      EventLoop loop,
      Runnable onFenced) {
    // An epoch that comes too late is unused. At worst, an older login of the same nexus must
    // reconnect once more.
    return epochs
        .take(volume, nexus)
        .orTimeout(LoginZnodes.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(epoch -> openHere(nexus, epoch, onFenced))
        .thenApply(
            gate ->
                way(
                    new NexusLogin(nexus, gate.epoch(), viewNumber.getAsLong(), trace),
                    gate,
                    lease,
                    loop,
                    onFenced));
  }

  private CompletableFuture<NexusGate> openHere(String nexus, long epoch, Runnable onFenced) {
    CompletableFuture<NexusGate> opened = new CompletableFuture<>();
    owned.open(
        nexus,
        epoch,
        0, // the opening number: a login opens its local gate only once
        onFenced,
        gate -> {
          if (gate == null) {
            opened.completeExceptionally(
                new CatalogRefusedException("a newer login has overtaken it"));
          } else {
            opened.complete(gate);
          }
        });
    return opened;
  }

  private LoginPath way(
      NexusLogin login, NexusGate gate, WriteLease lease, EventLoop loop, Runnable onFenced) {
    Route routed =
        new Route(
            new Route.Destination(layout, maps, login.viewNumber(), reads),
            self,
            gate,
            server -> new PeerPrimary(links, loop, server, volume, login, epochs),
            loop,
            timeout,
            lease,
            onFenced);
    logins.put(login, routed);
    // The login stays on record until then, so that the host's next one finds it.
    CompletableFuture<Void> settled = new CompletableFuture<>();
    settled
        .thenRun(
            () -> {
              logins.remove(login);
              epochs.release(volume, login.nexus(), login.epoch());
            })
        .exceptionally(FaultHandler::endOfChain);
    return new LoginPath(
        routed,
        login,
        () -> {
          routed.close();
          owned.close(gate);
          Duration unsettled = routed.unsettledFor();
          if (unsettled.isZero()) {
            settled.complete(null);
          } else {
            settled.completeOnTimeout(null, unsettled.toNanos(), TimeUnit.NANOSECONDS);
          }
        },
        settled);
  }

  @Override
  public void close() {

    follower.close();
  }
}
