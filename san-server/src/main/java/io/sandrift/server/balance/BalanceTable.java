package io.sandrift.server.balance;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskRegistry;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.balance.Standings;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;

/**
 * Stores the data planner's state in ZooKeeper, and derives from it whether each replica is on a
 * slow disk or server. Thread-safe.
 *
 * <p>Only a server knows which of its disks holds a replica. So while one of its disks is slow, the
 * other servers watch that server's table of replica locations.
 */
public final class BalanceTable implements Standings, AutoCloseable {

  private static final int FORMAT = 1;
  private static final String KEY = "state";

  private final CuratorFramework zookeeper;
  private final ZnodeTable<BalanceState> table;
  private final Map<ServerId, ZnodeTable<Locations>> locations = new ConcurrentHashMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong version = new AtomicLong();

  /** The slow disks and servers that are avoided or set aside. */
  private volatile Map<ServerId, List<SlowPart>> byServer = Map.of();

  public BalanceTable(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
    this.table =
        ZnodeTable.single(
            zookeeper,
            ZnodeTree.BALANCE.path(),
            KEY,
            new ZnodeTable.Format<>(
                state -> Json.stored(FORMAT, state),
                znode -> Json.readStored(znode.getData(), FORMAT, BalanceState.class),
                CatalogException::ofTable));
  }

  /** Blocks in a new cluster. */
  public void start(boolean isNewCluster) {
    if (isNewCluster) {
      table.create(KEY, BalanceState.EMPTY.with(BalanceMode.FULL));
    }
    table.onChange(key -> follow());
    table.start();
  }

  /** Tells a listener now, and whenever a standing may have changed. It must not block. */
  public synchronized void onChange(Runnable listener) {
    listeners.add(listener);
    listener.run();
  }

  /** The cached state; doesn't block. */
  public BalanceState state() {
    return table.cached(KEY).orElse(BalanceState.EMPTY);
  }

  public BalanceMode mode() {
    return modeOf(state());
  }

  /** A cluster from before the planner has stored no mode. */
  BalanceMode modeOf(BalanceState state) {
    return Objects.requireNonNullElse(state.mode(), BalanceMode.ADVISE);
  }

  /** Blocks. */
  public void set(BalanceMode mode, boolean allowsAside) {
    table.update(
        KEY,
        before ->
            Optional.of(before.orElse(BalanceState.EMPTY).with(mode).allowingAside(allowsAside)));
  }

  /** Returns false if an administrator or another master has changed the state first. Blocks. */
  boolean replace(BalanceState expected, BalanceState next) {
    return next.equals(expected)
        || table
            .update(
                KEY,
                now -> now.orElse(BalanceState.EMPTY).equals(expected) ? Optional.of(next) : now)
            .equals(Optional.of(next));
  }

  @Override
  public Standing of(VolumeId lineage, int partition, ServerId server) {
    Standing worst = Standing.NORMAL;
    for (SlowPart slow : byServer.getOrDefault(server, List.of())) {
      Standing its = slow.standingOf(lineage, partition);
      if (its.compareTo(worst) > 0 && holds(slow.part(), lineage, partition)) {
        worst = its;
      }
    }
    return worst;
  }

  /**
   * Whether a replica is to be out of the in-sync set now. A replica that is needed again returns
   * without the master's help.
   *
   * @param others how many copies are in sync without it
   */
  boolean isAside(VolumeId lineage, int partition, ServerId server, int others) {
    return of(lineage, partition, server) == Standing.ASIDE && state().allowsAsideWith(others);
  }

  private boolean holds(DiskOrServer part, VolumeId lineage, int partition) {
    ZnodeTable<Locations> its = locations.get(part.server());
    return !part.namesADisk()
        || (its != null
            && its.cached(lineage.toString()).orElse(Locations.FIRST_DISK).diskOf(partition)
                == part.disk());
  }

  Standing ofDisk(ServerId server, int disk) {
    return byServer.getOrDefault(server, List.of()).stream()
        .filter(slow -> slow.part().disk() == disk)
        .map(SlowPart::standing)
        .findAny()
        .orElse(Standing.NORMAL);
  }

  @Override
  public Set<ServerId> slowServers() {
    return servers(any -> true);
  }

  /** The slow servers that hand over their sessions. */
  public Set<ServerId> sheddingSessions() {
    return servers(SlowPart::shedsSessions);
  }

  private Set<ServerId> servers(Predicate<SlowPart> which) {
    return byServer.values().stream()
        .flatMap(List::stream)
        .filter(slow -> !slow.part().namesADisk() && which.test(slow))
        .map(slow -> slow.part().server())
        .collect(Collectors.toSet());
  }

  @Override
  public long version() {
    return version.get();
  }

  /** The alerts for a server that is slow, or has slow disks. */
  public List<Finding> findings(ServerId server) {
    return state().slow().stream()
        .filter(slow -> slow.part().server().equals(server))
        .collect(
            Collectors.groupingBy(
                slow -> slow.part().namesADisk() ? AlertType.DISK_SLOW : AlertType.SERVER_SLOW,
                Collectors.mapping(SlowPart::inWords, Collectors.joining(". "))))
        .entrySet()
        .stream()
        .map(each -> new Finding(each.getKey(), each.getValue()))
        .toList();
  }

  private synchronized void follow() {
    Map<ServerId, List<SlowPart>> now =
        state().slow().stream()
            .filter(slow -> slow.standing() != Standing.NORMAL)
            .collect(Collectors.groupingBy(slow -> slow.part().server()));
    if (now.equals(byServer)) {
      return;
    }
    for (ServerId server : Set.copyOf(locations.keySet())) {
      if (!now.containsKey(server)) {
        Objects.requireNonNull(locations.remove(server)).close();
      }
    }
    now.keySet().forEach(server -> locations.computeIfAbsent(server, this::watchLocations));
    byServer = now;
    version.incrementAndGet();
    listeners.forEach(Runnable::run);
  }

  private ZnodeTable<Locations> watchLocations(ServerId server) {
    ZnodeTable<Locations> its = DiskRegistry.locationsAt(zookeeper, server);
    its.onChange(lineage -> version.incrementAndGet());
    its.start();
    return its;
  }

  @Override
  public void close() {
    table.close();
    locations.values().forEach(ZnodeTable::close);
  }
}
