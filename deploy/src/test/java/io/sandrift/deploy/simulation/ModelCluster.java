package io.sandrift.deploy.simulation;

import io.sandrift.deploy.simulation.ModelPartition.Copy;
import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.DataPlanner;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.LocalityOutlook;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.balance.PlannerDecision;
import io.sandrift.volume.balance.PlannerInput;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.LatePeer;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.repartition.Move;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Simulates servers that store data and fail, to run the real {@link DataPlanner} in virtual time.
 * It tracks each replica, unlike {@link SimulatedDisks}, which is made for thousands of servers.
 */
final class ModelCluster {

  static final int PARTITIONS = 6;
  static final int STEP_SECONDS = (int) DataPlanner.INTERVAL.toSeconds();

  private static final double NOISE = 0.2;
  private static final int HOST_DEPTH = 8;
  private static final double LATE_MILLIS = 50;
  private static final double COMMAND_BYTES = 8192;

  final List<ModelDisk> disks = new ArrayList<>();
  final List<ModelVolume> volumes = new ArrayList<>();
  final List<ModelPartition> partitions = new ArrayList<>();

  /** All so far, the oldest first. */
  final List<PlannerDecision> decisions = new ArrayList<>();

  final List<ReplicaMove> shifts = new ArrayList<>();

  /** How many surveys were to list all copies of a lineage. */
  int lineagesListed;

  /** What the planner is told of the servers' links, and of administrators' plans. */
  final Map<ServerId, Link> links = new HashMap<>();

  final Set<VolumeId> plannedByHand = new HashSet<>();

  private final BalanceMode mode;
  private final Random random;
  private final List<ReplicaMove> inFlight = new ArrayList<>();
  private final Map<ServerId, ModelServer> servers = new LinkedHashMap<>();
  private PlacementTopology topology =
      new PlacementTopology(Map.of(), Set.of(), Set.of(), Set.of());
  private DataPlanner planner = new DataPlanner();
  private DataPlanner.Outcome outcome =
      new DataPlanner.Outcome(BalanceState.EMPTY, Set.of(), List.of(), List.of(), false);
  private BalanceState state = BalanceState.EMPTY;
  private int now;
  private int version;
  private int masterSince;

  /** Gets one copy's accesses for each command of its volume. */
  private interface CopyVisitor {
    void visit(ModelPartition partition, Copy copy, double reads, double writes);
  }

  ModelCluster(BalanceMode mode, long seed) {
    this.mode = mode;
    this.random = new Random(seed);
  }

  ModelServer addServer(double linkSpeed) {
    ModelServer server = new ModelServer(new ServerId("s" + servers.size()), linkSpeed);
    servers.put(server.id, server);
    return server;
  }

  void addDisk(ModelServer server, String diskClass, double speed, long capacity) {
    disks.add(server.addDisk(diskClass, speed, capacity));
  }

  ModelVolume addVolume(int copies, ModelVolume.Mix mix, double demand) {
    ModelVolume volume = new ModelVolume(volumes.size(), copies, mix, demand);
    volumes.add(volume);
    return volume;
  }

  /**
   * @param homes on different servers, the primary's first
   */
  void addPartition(ModelVolume volume, long bytes, List<ModelDisk> homes) {
    ModelPartition partition = new ModelPartition(this, volume, bytes, homes);
    volume.partitions.add(partition);
    partitions.add(partition);
  }

  /** Each copy goes to the emptiest disk, and the lead goes round. */
  void spread(ModelVolume volume, long bytes, List<ModelDisk> among) {
    for (int p = 0; p < PARTITIONS; p++) {
      List<ModelDisk> homes = new ArrayList<>();
      while (homes.size() < volume.copies) {
        homes.add(
            among.stream()
                .filter(disk -> homes.stream().noneMatch(home -> home.server.equals(disk.server)))
                .min(
                    Comparator.comparingDouble(
                        disk -> (disk.used + bytes) / (double) disk.capacity))
                .orElseThrow());
      }
      Collections.rotate(homes, p);
      long room = homes.stream().mapToLong(disk -> disk.free() / 2).min().orElseThrow();
      addPartition(volume, Math.min(bytes, room), homes);
    }
  }

  /** Another server takes the planner over, with nothing but the stored state. */
  void replaceMaster() {
    planner = new DataPlanner();
    masterSince = now;
    inFlight.clear();
  }

  LocalityOutlook outlook(ModelVolume volume) {
    return Objects.requireNonNull(planner.outlooks().get(volume.id));
  }

  BalanceState state() {
    return state;
  }

  /** As {@code balance set full --allow-aside} does. */
  void allowAside() {
    state = state.allowingAside(true);
  }

  int now() {
    return now;
  }

  ModelServer server(ServerId id) {
    return Objects.requireNonNull(servers.get(id));
  }

  PlacementTopology topology() {
    return topology;
  }

  /** Changes with the servers and the standings. */
  int version() {
    return version;
  }

  Set<ServerId> slowServers() {
    return state.slow().stream()
        .filter(slow -> !slow.part().namesADisk() && slow.standing() != Standing.NORMAL)
        .map(slow -> slow.part().server())
        .collect(Collectors.toSet());
  }

  Set<ServerId> serversWithout(String diskClass) {
    return diskClass.isEmpty()
        ? Set.of()
        : servers.values().stream()
            .filter(its -> its.disks.stream().noneMatch(disk -> disk.diskClass.equals(diskClass)))
            .map(its -> its.id)
            .collect(Collectors.toSet());
  }

  /** The mean share of their demand that the hosts at work get. */
  double service() {
    serve();
    return volumes.stream()
        .filter(volume -> volume.demand > 0)
        .mapToDouble(volume -> volume.iops / volume.demand)
        .average()
        .orElse(1);
  }

  void run(int seconds) {
    for (int end = now + seconds; now < end; now += STEP_SECONDS) {
      followServers();
      disks.forEach(disk -> disk.transfers = 0);
      partitions.forEach(ModelPartition::countTransfers);
      partitions.forEach(partition -> partition.pass(STEP_SECONDS));
      if (mode != BalanceMode.OFF) {
        serve();
        plan();
      }
    }
  }

  private void followServers() {
    if (servers.values().stream()
        .allMatch(server -> server.runs == topology.isPresent(server.id))) {
      return;
    }
    version++;
    Map<ServerId, PlacementTopology.Site> present = new HashMap<>();
    Set<ServerId> away = new HashSet<>();
    for (ModelServer server : servers.values()) {
      if (server.runs) {
        present.put(server.id, new PlacementTopology.Site(server.zone, 1));
      } else {
        away.add(server.id);
      }
    }
    topology = new PlacementTopology(present, away, Set.of(), Set.of());
    volumes.forEach(ModelVolume::forgetShares);
  }

  // ---- The hosts.

  private void serve() {
    for (ModelVolume volume : volumes) {
      volume.asked = volume.demand;
      for (NeighbourLimit limit : outcome.limits()) {
        if (limit.volume().equals(volume.name.value())) {
          volume.asked = Math.min(volume.demand, limit.maxIops());
        }
      }
      volume.iops = volume.asked;
    }
    for (ModelDisk disk : disks) {
      disk.gauge.clear();
      disk.server.link.clear();
    }
    forEachServingCopy(
        (partition, copy, reads, writes) -> {
          copy.disk.gauge.asked += partition.volume.asked * (reads + writes);
          copy.disk.server.link.asked += partition.volume.asked * (reads + writes);
        });
    forEachServingCopy(
        (partition, copy, reads, writes) -> {
          ModelVolume volume = partition.volume;
          if (reads + writes > 0 && volume.asked > 0) {
            volume.iops = Math.min(volume.iops, volume.asked * copy.disk.served());
          }
        });
    forEachServingCopy(
        (partition, copy, reads, writes) -> {
          ModelVolume volume = partition.volume;
          double asked =
              reads + (volume.mix.durable + volume.mix.cached) / volume.partitions.size();
          copy.disk.gauge.add(volume.iops * reads, volume.iops * writes, volume.iops * asked);
          copy.disk.server.link.add(volume.iops * reads, volume.iops * writes, volume.iops * asked);
        });
  }

  private void forEachServingCopy(CopyVisitor visitor) {
    for (ModelPartition partition : partitions) {
      ModelVolume volume = partition.volume;
      double reads = volume.mix.reads / volume.partitions.size();
      for (Copy copy : partition.serving()) {
        visitor.visit(
            partition, copy, reads, volume.mix.writeAccesses() / volume.partitions.size());
        reads = 0;
      }
    }
  }

  // ---- The planner's master.

  private void plan() {
    inFlight.removeIf(shift -> !partition(shift).isMoving());
    PlannerInput survey = survey();
    lineagesListed += planner.followingLineages().isEmpty() ? 0 : 1;
    for (ModelServer server : servers.values()) {
      probe(DiskOrServer.of(server.id), server.link);
      server.disks.forEach(disk -> probe(disk.part, disk.gauge));
    }
    BalanceState before = state;
    Instant at = Instant.ofEpochSecond(now);
    outcome = planner.plan(mode, before, survey, at, Duration.ofSeconds(now - masterSince));
    state = outcome.state();
    state.decisions().stream().filter(decision -> decision.at().equals(at)).forEach(decisions::add);
    if (!before.slow().equals(state.slow())) {
      version++;
      disks.forEach(disk -> disk.slow = slowPartsOf(disk));
    }
    if (!survey.absent().isEmpty() || !slowParts(before).containsAll(slowParts(state))) {
      partitions.forEach(ModelPartition::stopMoves);
    }
    outcome.shifts().forEach(this::begin);
  }

  private List<SlowPart> slowPartsOf(ModelDisk disk) {
    return state.slow().stream()
        .filter(slow -> Set.of(disk.part, DiskOrServer.of(disk.server.id)).contains(slow.part()))
        .toList();
  }

  private static List<DiskOrServer> slowParts(BalanceState of) {
    return of.slow().stream().map(SlowPart::part).toList();
  }

  private void probe(DiskOrServer part, ModelGauge gauge) {
    if (outcome.tests().contains(part)) {
      gauge.probe(noisy(gauge.speed), now);
    }
  }

  private void begin(ReplicaMove shift) {
    shifts.add(shift);
    inFlight.add(shift);
    CopyLoad copy = shift.copy();
    ModelPartition partition = partition(shift);
    ServerId from = shift.from().server();
    ServerId to = shift.to().server();
    if (shift.goal() == ReplicaMove.Goal.LEAD) {
      partition.prefer(to);
    } else if (shift.changesServer()) {
      partition.move =
          new Move(copy.volume(), copy.lineage(), copy.partition(), from, to, copy.bytes());
      partition.plannedDisk = disk(shift.to());
    } else {
      partition.beginMoveWithinAServer(disk(shift.from()), disk(shift.to()));
    }
  }

  private ModelPartition partition(ReplicaMove shift) {
    int volume = (int) shift.copy().lineage().value().getLeastSignificantBits();
    return volumes.get(volume).partitions.get(shift.copy().partition());
  }

  private ModelDisk disk(DiskOrServer part) {
    return server(part.server()).disks.get(part.disk() - 1);
  }

  private PlannerInput survey() {
    Map<ModelDisk, List<CopyLoad>> copies = new HashMap<>();
    if (outcome.wantsCopies()) {
      forEachServingCopy(
          (partition, copy, reads, writes) ->
              copies
                  .computeIfAbsent(copy.disk, first -> new ArrayList<>())
                  .add(load(partition, reads, writes)));
    }
    Map<ServerId, PlannerInput.Site> sites = new HashMap<>();
    List<ServerReport> reports = new ArrayList<>();
    for (ModelServer server : servers.values()) {
      if (server.runs) {
        sites.put(server.id, new PlannerInput.Site(server.zone, server.weight, server.isDraining));
        reports.add(
            new ServerReport(
                server.id,
                server.disks.stream()
                    .map(disk -> load(disk, copies.getOrDefault(disk, List.of())))
                    .toList(),
                latePeers(server),
                server.link.speedOfALink(now),
                volumeLoads(server.id, reports.isEmpty()),
                reports.isEmpty() && partitions.stream().anyMatch(ModelPartition::lacksCopies),
                null));
      }
    }
    return new PlannerInput(
        reports,
        sites,
        topology.away(),
        partitions.stream().anyMatch(ModelPartition::isMoving),
        List.copyOf(inFlight),
        links,
        plannedByHand);
  }

  private List<LatePeer> latePeers(ModelServer server) {
    return server.isLate()
        ? List.of()
        : servers.values().stream()
            .filter(peer -> peer.runs && peer.isLate())
            .map(peer -> new LatePeer(peer.id, LATE_MILLIS))
            .toList();
  }

  private List<VolumeLoad> volumeLoads(ServerId server, boolean isFirst) {
    return volumes.stream()
        .filter(volume -> volume.sessions.isEmpty() ? isFirst : volume.sessions.contains(server))
        .filter(volume -> volume.demand > 0)
        .map(
            volume ->
                new VolumeLoad(
                    volume.name.value(),
                    volume.id,
                    volume.minIops,
                    volume.iops,
                    volume.iops < volume.asked ? HOST_DEPTH : 0.5,
                    COMMAND_BYTES * volume.iops * volume.mix.reads,
                    COMMAND_BYTES * volume.iops * (1 - volume.mix.reads),
                    volume.sessions.isEmpty()
                        ? null
                        : ServerReport.Mount.at(
                            server, 1, volume.locality, volume.entries(), null)))
        .toList();
  }

  private CopyLoad load(ModelPartition partition, double reads, double writes) {
    ModelVolume volume = partition.volume;
    return new CopyLoad(
        volume.id,
        volume.name,
        partition.number,
        partition.bytes,
        noisy(volume.iops * reads),
        noisy(volume.iops * writes),
        partition.entry.replicas(),
        partition.isSettled(),
        volume.diskClass,
        Math.max(
            volume.sizeBytes / volume.partitions.size(),
            partition.bytes + volume.growth * Math.max(0, volume.fullAt - now)));
  }

  private DiskLoad load(ModelDisk disk, List<CopyLoad> copies) {
    if (!disk.works) {
      return new DiskLoad(
          disk.part, disk.diskClass, false, true, 0, 0, 0, Activity.NONE, null, List.of());
    }
    double waitMillis = 1000 / disk.gauge.speed / Math.max(1 - disk.busy(), 0.25 / HOST_DEPTH);
    return new DiskLoad(
        disk.part,
        disk.diskClass,
        true,
        true,
        disk.capacity,
        disk.used,
        0,
        new Activity(
            disk.busy(),
            waitMillis,
            Math.max(disk.gauge.reads, disk.gauge.writes),
            disk.gauge.done()),
        disk.gauge.speedOfADisk(now),
        copies);
  }

  private double noisy(double value) {
    return value * (1 + NOISE * (2 * random.nextDouble() - 1));
  }
}
