package io.sandrift.server.balance;

import io.sandrift.load.link.Following;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.CalmReadings;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.disks.DiskService;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.server.replication.SlowReplicas;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.InZone;
import io.sandrift.volume.balance.ServerReport.Mount;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the data planner, which balances replicas across disks and servers, that runs on
 * every server. It carries out the orders of the planner's master (the one server that does the
 * planning), such as replica moves, speed probes and IOPS limits. It answers with a report on this
 * server's disks, links and volumes.
 *
 * <p>See docs/decisions/0018-one-planner-for-data.md.
 */
public final class BalanceAgent implements SlowReplicas, AutoCloseable {

  private static final Duration ORDERS_EXPIRY = Duration.ofSeconds(30);

  /**
   * The parts of this server that are measured and controlled.
   *
   * @param hasDamage whether blocks here are waiting to be repaired from another replica
   */
  public record LocalComponents(
      ServerId self,
      Disks disks,
      Service service,
      HostedLineages volumes,
      ReplicaControl replicas,
      Qos qos,
      BooleanSupplier hasDamage) {

    /**
     * Puts a server first among the replicas. The reconciler then hands it the primary role. A
     * partition whose copy is moving is left alone, because the order of its replicas says which
     * one is dropped.
     */
    void prefer(ServerId server, PartitionId partition, PartitionState entry) {
      int copies = volumes.hosted(partition.volume()).map(open -> open.spec().replicas()).orElse(0);
      if (entry.primary().equals(self)
          && entry.replicas().indexOf(server) > 0
          && entry.replicas().size() <= copies
          && entry.inSync().containsAll(entry.replicas())) {
        List<ServerId> order =
            entry.replicas().stream()
                .sorted(Comparator.comparing(each -> !each.equals(server)))
                .toList();
        replicas.place(partition.volume(), partition.number(), entry.epoch(), order);
      }
    }
  }

  /** The methods of {@link DiskService} that the agent uses, under the same names. */
  public record Service(
      Supplier<List<DiskList.Entry>> entries,
      IntFunction<String> classOf,
      IntFunction<List<Long>> deviceAccesses,
      BooleanSupplier isFollowingPlan) {
    public static Service of(DiskService disks) {
      return new Service(
          disks::entries, disks::classOf, disks::deviceAccesses, disks::isFollowingPlan);
    }
  }

  /** Finds the zone from which a volume is used here; see {@link InZone#at}. */
  public interface Zoning {
    @Nullable InZone of(VolumeName volume, List<PartitionState> partitions);
  }

  private final LocalComponents local;
  private final Zoning zoning;
  private final MeasurementInterference disturbances;
  private final BalanceTable table;
  private final LinkGauge link;
  private final Supplier<Set<ServerId>> servers;
  private final Worker thread = new Worker("balance-agent");
  private final Map<Disk, DiskGauge> gauges = new ConcurrentHashMap<>();
  private volatile boolean hasDamage;
  private volatile PlannerOrders inForce = PlannerOrders.NONE;

  // Owned by the thread.
  private final VolumeGauge volumes;
  private final Set<ReplicaMove> leaving = new HashSet<>();
  private Future<?> expiry = CompletableFuture.completedFuture(null);

  /**
   * @param servers supplies the running servers
   */
  public BalanceAgent(
      LocalComponents local,
      BalanceTable table,
      LinkGauge link,
      Supplier<Set<ServerId>> servers,
      Zoning zoning,
      MeasurementInterference disturbances) {
    this.disturbances = disturbances;
    this.zoning = zoning;
    this.local = local;
    this.table = table;
    this.link = link;
    this.servers = servers;
    this.volumes =
        new VolumeGauge(local.qos::lineageOf, name -> local.qos.loweredFor(name).isPresent());
  }

  public void start(PeerCalls calls) {
    link.start();
    Runnable follow =
        () ->
            thread.execute(
                () ->
                    local
                        .disks
                        .all()
                        .forEach(
                            disk -> disk.setStanding(table.ofDisk(local.self, disk.number()))));
    table.onChange(follow);
    local.disks.onChange(follow);
    new PeerRpc(calls)
        .serve(PlannerOrders.TOPIC, (from, orders) -> thread.submit(() -> answer(orders)));
  }

  @Override
  public void close() {
    thread.close();
  }

  @Override
  public boolean isExcludedAsSlow(PartitionId partition, ServerId server, int others) {
    return table.isAside(partition.volume(), partition.number(), server, others)
        && table.of(partition.volume(), partition.number(), local.self) == Standing.NORMAL
        && !hasDamage;
  }

  @Override
  public boolean isEitherSlow(PartitionId partition, ServerId other) {
    return table.of(partition.volume(), partition.number(), local.self) != Standing.NORMAL
        || table.of(partition.volume(), partition.number(), other) != Standing.NORMAL;
  }

  @Override
  public void answeredAfter(ServerId server, long nanos) {
    link.answeredAfter(server, nanos);
  }

  /** What the planner would bring along if a lineage's session here moved. On any thread. */
  public Following following(HostedLineage lineage) {
    Locality locality = lineage.spec().locality();
    BalanceMode mode = table.mode();
    if (locality == Locality.SHARED
        || local.qos.sessionsOf(lineage.spec().name()) != 1
        || !mode.allows(BalanceMode.ROLES)) {
      return Following.NOTHING;
    }
    // The orders don't name a lineage whose session has only just arrived.
    Following ordered = inForce.following(lineage.spec().id());
    boolean mayCopy = locality != Locality.STRIPED && mode == BalanceMode.FULL;
    return ordered == Following.COPIES && !mayCopy ? Following.PRIMARIES : ordered;
  }

  /** A disk's activity, as last reported. On any thread. */
  public Activity activity(int disk) {
    return local.disks.find(disk).map(gauges::get).map(DiskGauge::activity).orElse(Activity.NONE);
  }

  private PlannerOrders.Answer answer(PlannerOrders orders) {
    hasDamage = local.hasDamage.getAsBoolean();
    ReportedReplicas copies = new ReportedReplicas(local.self, local.disks, local.volumes);
    leaving.removeIf(move -> !copies.isOrphaned(move));
    copies.discount(leaving);
    copies.include(orders.listed());
    orders.shifts().stream()
        .filter(move -> move.from().server().equals(local.self))
        .forEach(leaving::add);
    gauges.keySet().retainAll(local.disks.all());
    ServerReport report =
        new ServerReport(
            local.self,
            local.service.entries.get().stream()
                .map(entry -> load(entry, copies, orders.wantsCopies()))
                .toList(),
            CalmReadings.ARE_ON ? List.of() : link.latePeers(),
            link.speed(),
            volumeLoads(),
            local.volumes.allHosted().stream().anyMatch(this::lacksCopies),
            orders.wantedLineage(),
            isDisturbed());
    List<ReplicaMove> awaited = new ArrayList<>();
    for (ReplicaMove move : orders.shifts()) {
      PartitionId partition = new PartitionId(move.copy().lineage(), move.copy().partition());
      if (move.goal() == ReplicaMove.Goal.LEAD) {
        copies
            .entry(partition)
            .ifPresent(entry -> local.prefer(move.to().server(), partition, entry));
      } else if (arrives(move)
          && copies.entry(partition).isPresent()
          && !copies.isOn(move.to().disk(), partition)) {
        awaited.add(move);
      }
    }
    orders.tests().forEach(this::probe);
    applyOrders(orders);
    expiry.cancel(false);
    expiry = thread.after(ORDERS_EXPIRY, () -> applyOrders(PlannerOrders.NONE));
    return new PlannerOrders.Answer(
        report,
        awaited,
        awaited.stream().noneMatch(this::hasOldLocation),
        local.service.isFollowingPlan.getAsBoolean());
  }

  private boolean isDisturbed() {
    return disturbances.affect(local.self);
  }

  private List<VolumeLoad> volumeLoads() {
    return volumes.measure(local.qos.usage(), System.nanoTime()).stream()
        .map(load -> load.with(mount(load)))
        .toList();
  }

  private @Nullable Mount mount(VolumeLoad load) {
    HostedLineage open = local.volumes.hosted(load.lineage()).orElse(null);
    return open == null || load.name().contains(":")
        ? null
        : Mount.at(
            local.self,
            local.qos.sessionsOf(new VolumeName(load.name())),
            open.spec().locality(),
            open.map().entries(),
            zoning.of(new VolumeName(load.name()), open.map().entries()));
  }

  /**
   * A partition that was here before would return to its old disk, until the mover forgets that.
   */
  private boolean hasOldLocation(ReplicaMove move) {
    int location = local.disks.locationsOf(move.copy().lineage()).diskOf(move.copy().partition());
    return move.changesServer() && location != Locations.NONE && location != move.to().disk();
  }

  private boolean arrives(ReplicaMove move) {
    return move.goal() != ReplicaMove.Goal.LEAD && move.to().server().equals(local.self);
  }

  private void applyOrders(PlannerOrders orders) {
    inForce = orders;
    Map<VolumeId, Map<Integer, Integer>> locations = new HashMap<>();
    orders.shifts().stream()
        .filter(this::arrives)
        .forEach(
            move ->
                locations
                    .computeIfAbsent(move.copy().lineage(), first -> new HashMap<>())
                    .put(move.copy().partition(), move.to().disk()));
    local.disks.setPlanned(locations);
    local.qos.lower(orders.limits());
  }

  private void probe(DiskOrServer part) {
    if (part.namesADisk()) {
      local
          .disks
          .find(part.disk())
          .map(gauges::get)
          .ifPresent(gauge -> gauge.probe(this::isDisturbed));
    } else {
      Set<ServerId> slow =
          table.state().slow().stream()
              .map(BalanceState.SlowPart::part)
              .filter(each -> !each.namesADisk())
              .map(DiskOrServer::server)
              .collect(Collectors.toSet());
      link.probe(
          servers.get().stream()
              .filter(peer -> !peer.equals(local.self) && !slow.contains(peer))
              .toList());
    }
  }

  private DiskLoad load(DiskList.Entry entry, ReportedReplicas copies, boolean wantsCopies) {
    int number = entry.number();
    DiskOrServer part = new DiskOrServer(local.self, number, entry.name());
    String diskClass = local.service.classOf.apply(number);
    Disk disk = local.disks.find(number).orElse(null);
    if (disk == null) {
      return new DiskLoad(part, diskClass, false, false, 0, 0, 0, Activity.NONE, null, List.of());
    }
    DiskGauge gauge =
        gauges.computeIfAbsent(
            disk, first -> new DiskGauge(disk, () -> local.service.deviceAccesses.apply(number)));
    boolean works = disk.isWorking() && disk.store().health().isWorking();
    gauge.measure(
        works ? local.volumes.allHosted() : List.of(), partition -> copies.isOn(number, partition));
    // The data directory would be asked for its space, and may hang.
    StoreUsage usage = works || !disk.isFirst() ? disk.usage() : new StoreUsage(0, 0, 0);
    return new DiskLoad(
        part,
        diskClass,
        works,
        entry.use() == DiskList.Use.ACTIVE,
        usage.capacity(),
        usage.less(copies.orphanedBytes(number, any -> true)).allocated(),
        works ? local.disks.trashBytes(disk) : 0,
        gauge.activity(),
        gauge.speed(),
        wantsCopies && works ? copies.of(disk, diskClass, gauge.heats()) : List.of());
  }

  private boolean lacksCopies(HostedLineage volume) {
    PartitionMap map = volume.map();
    return IntStream.range(0, map.size())
        .anyMatch(
            p -> {
              PartitionState entry = map.entry(p);
              return entry.inSync().size()
                      < Math.min(volume.spec().replicas(), entry.replicas().size())
                  && entry.primary().equals(local.self)
                  && entry.replicas().stream()
                      .filter(server -> !entry.inSync().contains(server))
                      .allMatch(server -> table.of(map.volume(), p, server) == Standing.NORMAL);
            });
  }
}
