package io.sandrift.deploy.simulation;

import io.sandrift.deploy.simulation.SimulatedNetwork.Flow;
import io.sandrift.load.link.Link;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.CopyBatch;
import io.sandrift.volume.balance.DataPlanner;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.LocalityOutlook;
import io.sandrift.volume.balance.PlannerInput;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.LatePeer;
import io.sandrift.volume.balance.ServerReport.Mount;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the real {@link DataPlanner} on servers with simulated links: makes their reports, and
 * carries out its probes, handovers and copies. Probes and copies share the links with the hosts.
 * Each server has one disk, which is never the bottleneck, and nearly empty.
 */
final class SimulatedPlanner {

  private static final double DISK_ACCESSES_PER_SECOND = 1e6;
  private static final int CAPACITY_OVER_DATA = 50;

  /** A copy yields to the hosts, unless the planner has set its rate. */
  private static final double COPY_BYTES_IN_FLIGHT = 256 << 10;

  private static final double STEADY_COPY_BYTES_IN_FLIGHT = 4 << 20;
  private static final double PROBE_BYTES_IN_FLIGHT = 128 << 10;

  /** A server reports the peers that answer this late, and this many times later than most. */
  private static final double LATE_MILLIS = 10;

  private static final double LATE_FACTOR = 3;
  private static final int MAX_LATE_PEERS = 4;

  /** A partition on its way to another server. */
  private static final class Copy {
    final ReplicaMove move;
    final Flow flow;
    double bytesLeft;

    Copy(ReplicaMove move, Flow flow) {
      this.move = move;
      this.flow = flow;
      this.bytesLeft = (double) move.copy().bytes();
    }
  }

  private record Probed(double rate, Duration at) {}

  /** What the partitions on one disk take, and what hosts ask of them. */
  private static final class Disk {
    final List<CopyLoad> copies = new ArrayList<>();
    long usedBytes;
    double heat;
  }

  private final SimulatedNetwork network;
  private final List<SimulatedHost> hosts;
  private final long partitionBytes;
  private final long capacityBytes;
  private final DoubleUnaryOperator noisy;
  private final DataPlanner planner = new DataPlanner();
  private final Map<ServerId, PlannerInput.Site> sites = new LinkedHashMap<>();
  private final Map<ServerId, Flow> probes = new LinkedHashMap<>();
  private final Map<ServerId, Probed> probed = new HashMap<>();

  /** The copies that each primary has to send, one after another. */
  private final Map<ServerId, Deque<Copy>> senders = new LinkedHashMap<>();

  private DataPlanner.Outcome outcome =
      new DataPlanner.Outcome(BalanceState.EMPTY, Set.of(), List.of(), List.of(), false);

  /** The moves that the servers haven't been told of yet. */
  private List<ReplicaMove> ordered = List.of();

  /** At which a primary sends their copies, in bytes per second; 0 if there is no limit. */
  private long orderedRate;

  private int handovers;
  private long copiedBytes;
  private Duration changedAt = Duration.ZERO;

  SimulatedPlanner(
      SimulatedNetwork network,
      List<SimulatedHost> hosts,
      long volumeBytes,
      DoubleUnaryOperator noisy) {
    this.network = network;
    this.hosts = hosts;
    this.partitionBytes = volumeBytes / SimulatedHost.PARTITIONS;
    this.noisy = noisy;
    network.links().forEach(link -> sites.put(link.server, new PlannerInput.Site("", 1, false)));
    double volumes = hosts.stream().mapToDouble(host -> host.spread().copies()).sum();
    this.capacityBytes =
        (long) (CAPACITY_OVER_DATA * Math.max(2, volumes / sites.size()) * (double) volumeBytes);
  }

  int handovers() {
    return handovers;
  }

  long copiedBytes() {
    return copiedBytes;
  }

  /** When a primary role or a copy last moved. */
  Duration changedAt() {
    return changedAt;
  }

  boolean isSlow(ServerId server) {
    return outcome.state().slow().stream().anyMatch(slow -> slow.part().server().equals(server));
  }

  /** The probes and copies that use the links now. */
  List<Flow> flows() {
    return Stream.concat(
            probes.values().stream(), senders.values().stream().map(queue -> queue.getFirst().flow))
        .toList();
  }

  /** Called after each second in which the network has carried the {@link #flows}. */
  void step(SystemLoad view, Instant now, Duration uptime) {
    for (ServerId server : probes.keySet()) {
      probed.put(server, new Probed(network.link(server).traffic().busier(), uptime));
    }
    probes.clear();
    senders.values().forEach(queue -> send(queue, uptime));
    senders.values().removeIf(Deque::isEmpty);
    if (uptime.toSeconds() % DataPlanner.INTERVAL.toSeconds() == 0) {
      PlannerInput survey = survey(view, uptime);
      outcome.tests().stream().filter(part -> !part.namesADisk()).forEach(this::probe);
      ordered.forEach(move -> begin(move, uptime));
      outcome = planner.plan(BalanceMode.FULL, outcome.state(), survey, now, uptime);
      ordered = outcome.shifts();
      orderedRate = CopyBatch.rateOf(ordered, survey.links());
      for (SimulatedHost host : hosts) {
        LocalityOutlook outlook = planner.outlooks().get(host.lineage);
        if (outlook != null) {
          host.following = outlook.following();
        }
      }
    }
  }

  private void begin(ReplicaMove move, Duration uptime) {
    SimulatedHost host = hostOf(move);
    int partition = move.copy().partition();
    if (move.goal() == ReplicaMove.Goal.LEAD) {
      host.handOver(partition, move.to().server());
      handovers++;
      changedAt = uptime;
    } else {
      ServerId primary = host.holders(partition).get(0);
      Flow flow =
          new Flow(COPY_BYTES_IN_FLIGHT)
              .crossing(network.link(primary), new Traffic(0, 1))
              .crossing(network.link(move.to().server()), new Traffic(1, 0));
      if (orderedRate > 0) {
        flow.maxRate = (double) orderedRate;
        flow.bytesInFlight = STEADY_COPY_BYTES_IN_FLIGHT;
      }
      senders.computeIfAbsent(primary, first -> new ArrayDeque<>()).add(new Copy(move, flow));
    }
  }

  private void send(Deque<Copy> queue, Duration uptime) {
    double bytes = queue.getFirst().flow.rate;
    while (!queue.isEmpty() && bytes >= queue.getFirst().bytesLeft) {
      Copy done = queue.removeFirst();
      bytes -= done.bytesLeft;
      ReplicaMove move = done.move;
      hostOf(move).replaceCopy(move.copy().partition(), move.from().server(), move.to().server());
      copiedBytes += move.copy().bytes();
    }
    if (!queue.isEmpty()) {
      queue.getFirst().bytesLeft -= bytes;
    }
    changedAt = uptime;
  }

  /** The peer that answers soonest sends the probe's data back. */
  private void probe(DiskOrServer part) {
    SimulatedLink peer =
        network.links().stream()
            .filter(link -> !link.server.equals(part.server()))
            .min(Comparator.comparingDouble(SimulatedLink::roundTripSeconds))
            .orElseThrow();
    Traffic echo = new Traffic(1, 1);
    probes.put(
        part.server(),
        new Flow(PROBE_BYTES_IN_FLIGHT)
            .crossing(network.link(part.server()), echo)
            .crossing(peer, echo));
  }

  private SimulatedHost hostOf(ReplicaMove move) {
    return hosts.get((int) move.copy().lineage().value().getLeastSignificantBits());
  }

  private PlannerInput survey(SystemLoad view, Duration uptime) {
    List<ReplicaMove> moving =
        senders.values().stream().flatMap(Deque::stream).map(copy -> copy.move).toList();
    Set<BalanceState.Copy> unsettled =
        moving.stream()
            .map(move -> new BalanceState.Copy(move.copy().lineage(), move.copy().partition()))
            .collect(Collectors.toSet());
    Map<ServerId, Disk> disks = new HashMap<>();
    Map<ServerId, List<VolumeLoad>> volumes = new HashMap<>();
    for (SimulatedHost host : hosts) {
      addCopies(host, unsettled, disks);
      volumes.computeIfAbsent(host.server(), first -> new ArrayList<>()).add(load(host));
    }
    List<SimulatedLink> latestFirst =
        network.links().stream()
            .sorted(Comparator.comparingDouble(SimulatedLink::roundTripSeconds).reversed())
            .toList();
    List<ServerReport> reports = new ArrayList<>();
    for (ServerId server : sites.keySet()) {
      Probed last = probed.get(server);
      reports.add(
          new ServerReport(
              server,
              List.of(load(server, disks.getOrDefault(server, new Disk()))),
              latePeers(network.link(server), latestFirst),
              last == null
                  ? null
                  : new Speed(last.rate, (double) uptime.minus(last.at).toSeconds()),
              volumes.getOrDefault(server, List.of()),
              false,
              null));
    }
    Map<ServerId, Link> links = new HashMap<>();
    for (ServerLoad server : view.alive()) {
      Link link = server.link();
      if (link != null) {
        links.put(server.server(), link);
      }
    }
    return new PlannerInput(
        reports, sites, Set.of(), !moving.isEmpty() || !ordered.isEmpty(), moving, links, Set.of());
  }

  private void addCopies(
      SimulatedHost host, Set<BalanceState.Copy> unsettled, Map<ServerId, Disk> disks) {
    double accesses = host.flow().rate / SimulatedHost.COMMAND_BYTES / SimulatedHost.PARTITIONS;
    for (int partition = 0; partition < SimulatedHost.PARTITIONS; partition++) {
      List<ServerId> holders = host.holders(partition);
      ServerId reader = holders.contains(host.server()) ? host.server() : holders.get(0);
      for (ServerId server : holders) {
        double reads = server.equals(reader) ? accesses * host.readShare : 0;
        double writes = accesses * (1 - host.readShare);
        Disk disk = disks.computeIfAbsent(server, first -> new Disk());
        disk.usedBytes += partitionBytes;
        disk.heat += reads + writes;
        if (outcome.wantsCopies()) {
          disk.copies.add(
              new CopyLoad(
                  host.lineage,
                  host.volume,
                  partition,
                  partitionBytes,
                  reads,
                  writes,
                  holders,
                  !unsettled.contains(new BalanceState.Copy(host.lineage, partition)),
                  "",
                  partitionBytes));
        }
      }
    }
  }

  private DiskLoad load(ServerId server, Disk disk) {
    return new DiskLoad(
        new DiskOrServer(server, 1, "d1"),
        "ssd",
        true,
        true,
        capacityBytes,
        disk.usedBytes,
        0,
        new Activity(disk.heat / DISK_ACCESSES_PER_SECOND, 0.1, disk.heat, disk.heat),
        null,
        disk.copies);
  }

  private VolumeLoad load(SimulatedHost host) {
    double iops = noisy.applyAsDouble(host.flow().rate / SimulatedHost.COMMAND_BYTES);
    List<PartitionState> partitions =
        IntStream.range(0, SimulatedHost.PARTITIONS)
            .mapToObj(partition -> PartitionState.first(host.holders(partition)))
            .toList();
    return new VolumeLoad(
        host.volume.value(),
        host.lineage,
        0,
        iops,
        iops * host.flow().latencySeconds,
        iops * SimulatedHost.COMMAND_BYTES * host.readShare,
        iops * SimulatedHost.COMMAND_BYTES * (1 - host.readShare),
        Mount.at(host.server(), 1, host.locality, partitions, null));
  }

  private static List<LatePeer> latePeers(SimulatedLink own, List<SimulatedLink> latestFirst) {
    List<LatePeer> peers =
        latestFirst.stream()
            .filter(peer -> !peer.server.equals(own.server))
            .map(
                peer ->
                    new LatePeer(
                        peer.server, 1000 * (own.roundTripSeconds() + peer.roundTripSeconds())))
            .toList();
    double late = Math.max(LATE_MILLIS, LATE_FACTOR * peers.get(peers.size() / 2).millis());
    return peers.stream().filter(peer -> peer.millis() > late).limit(MAX_LATE_PEERS).toList();
  }
}
