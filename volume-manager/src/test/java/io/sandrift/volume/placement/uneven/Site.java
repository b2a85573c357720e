package io.sandrift.volume.placement.uneven;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.DataPlanner;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.PlannerInput;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.FreeSpaceByClass;
import io.sandrift.volume.placement.PartitionPlacementState;
import io.sandrift.volume.placement.PlacementCandidates;
import io.sandrift.volume.placement.PlacementStep;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.placement.ReplicaPolicy;
import io.sandrift.volume.placement.ReplicaShares;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.PartitionFacts;
import io.sandrift.volume.repartition.PlanMaker;
import io.sandrift.volume.repartition.PlanRequest;
import io.sandrift.volume.repartition.PlanResult;
import io.sandrift.volume.repartition.ServerFacts;
import io.sandrift.volume.repartition.VolumeFacts;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.ServerRanking;
import io.sandrift.volume.space.SpaceAdmission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated cluster whose replicas are placed by the real ranking, replica policy, plans and
 * planner. A server's disks are equally large, and it spreads its replicas over them. Copying takes
 * no time, but the primaries choose by the figures from the beginning of each step.
 */
final class Site {
  static final int PARTITIONS = 16;

  /** How many new copies a server accepts in one step. */
  private static final int AT_ONCE = 4;

  private static final int ROUND_SECONDS = 40;
  private static final int QUIET_ROUNDS = 4;

  record Server(String zone, long capacity, int disks) {
    Server withoutADisk() {
      return new Server(zone, capacity - capacity / disks, disks - 1);
    }
  }

  static final class Lineage {
    final LineageSpec spec;
    final List<PartitionState> entries;
    final Map<Integer, Move> moves = new HashMap<>();

    /** Of each partition. */
    long bytes;

    Lineage(LineageSpec spec, List<PartitionState> entries) {
      this.spec = spec;
      this.entries = new ArrayList<>(entries);
    }

    PartitionMap map() {
      return new PartitionMap(spec.id(), 0, entries);
    }

    @Override
    public String toString() {
      return spec.name()
          + " of "
          + bytes
          + " at "
          + entries.stream().map(PartitionState::inSync).toList();
    }

    boolean isWhole() {
      return entries.stream().allMatch(entry -> entry.inSync().size() >= spec.replicas());
    }
  }

  final Map<ServerId, Server> servers = new TreeMap<>();
  final List<Lineage> volumes = new ArrayList<>();
  long copiedBytes;

  private final Set<ServerId> leaving = new HashSet<>();
  private final DataPlanner planner = new DataPlanner();
  private DataPlanner.Outcome outcome =
      new DataPlanner.Outcome(BalanceState.EMPTY, Set.of(), List.of(), List.of(), false);
  private long now;

  // ---- What the product is told.

  long used(ServerId server) {
    long used = 0;
    for (Lineage volume : volumes) {
      used += copiesAt(server, volume) * volume.bytes;
    }
    return used;
  }

  private static int copiesAt(ServerId server, Lineage volume) {
    int copies = 0;
    for (PartitionState entry : volume.entries) {
      copies += entry.replicas().contains(server) ? 1 : 0;
    }
    return copies;
  }

  ClusterSpace space() {
    ClusterFacts facts = facts();
    List<ServerFacts> staying = facts.servers().stream().filter(its -> !its.isDraining()).toList();
    Map<ServerId, ClusterSpace.Server> all = facts.spaceOf(staying).servers();
    return new ClusterSpace(
        all, volumes.stream().mapToLong(its -> its.spec.sizeBytes() * its.spec.replicas()).sum());
  }

  ClusterFacts facts() {
    List<ServerFacts> all = new ArrayList<>();
    servers.forEach(
        (id, its) ->
            all.add(
                new ServerFacts(
                    id,
                    1,
                    its.capacity,
                    its.capacity - used(id),
                    0,
                    leaving.contains(id),
                    its.zone,
                    Map.of())));
    return new ClusterFacts(
        all,
        volumes.stream()
            .map(
                volume ->
                    new VolumeFacts(
                        volume.spec.name(),
                        volume.spec.id(),
                        volume.entries.stream()
                            .map(
                                entry ->
                                    PartitionFacts.of(
                                        entry, volume.spec.replicas(), volume.bytes, 0))
                            .toList(),
                        "",
                        Set.of(),
                        volume.spec.sizeBytes()))
            .toList());
  }

  /** Absent servers have been removed. */
  PlacementTopology topology() {
    Map<ServerId, PlacementTopology.Site> present = new HashMap<>();
    servers.forEach((id, its) -> present.put(id, new PlacementTopology.Site(its.zone, 1)));
    Set<ServerId> away = new HashSet<>();
    volumes.forEach(volume -> away.addAll(volume.map().servers()));
    away.removeAll(present.keySet());
    Set<ServerId> draining = new HashSet<>(leaving);
    draining.addAll(away);
    return new PlacementTopology(present, away, draining, away);
  }

  // ---- Events.

  Lineage create(LineageSpec spec) {
    Map<ServerId, Double> weights = new HashMap<>();
    Map<ServerId, String> zones = new HashMap<>();
    servers.forEach(
        (id, its) -> {
          weights.put(id, 1.0);
          zones.put(id, its.zone);
        });
    Lineage volume =
        new Lineage(
            spec,
            PlacementCandidates.of(weights, false, Set.of(), FreeSpaceByClass.UNKNOWN, space())
                .place(spec, spec.replicas(), zones));
    volumes.add(volume);
    return volume;
  }

  /** Volumes that lose data are deleted, and returned. */
  List<Lineage> lose(Set<ServerId> lost) {
    servers.keySet().removeAll(lost);
    List<Lineage> stopped =
        volumes.stream()
            .filter(
                volume ->
                    volume.entries.stream().anyMatch(entry -> lost.containsAll(entry.inSync())))
            .toList();
    volumes.removeAll(stopped);
    volumes.forEach(volume -> volume.entries.replaceAll(entry -> entry.without(lost)));
    return stopped;
  }

  /** The partitions of a volume that are on a server's first disk. */
  Set<Integer> onFirstDisk(ServerId server, Lineage volume) {
    List<Integer> here =
        IntStream.range(0, PARTITIONS)
            .filter(partition -> volume.entries.get(partition).replicas().contains(server))
            .boxed()
            .toList();
    int disks = servers.get(server).disks;
    return IntStream.range(0, here.size())
        .filter(index -> (index + volumes.indexOf(volume)) % disks == 0)
        .mapToObj(here::get)
        .collect(Collectors.toSet());
  }

  /**
   * A server's first disk dies, and is removed. Volumes that lose data are deleted, and returned.
   * The server takes each other volume's copies back if they fit, and else resigns them.
   */
  List<Lineage> loseDisk(ServerId server) {
    Map<Lineage, Set<Integer>> lost = new LinkedHashMap<>();
    volumes.forEach(volume -> lost.put(volume, onFirstDisk(server, volume)));
    long used = used(server);
    for (Lineage volume : volumes) {
      used -= lost.get(volume).size() * volume.bytes;
    }
    servers.put(server, servers.get(server).withoutADisk());
    List<Lineage> stopped =
        volumes.stream()
            .filter(its -> its.spec.replicas() == 1 && !lost.get(its).isEmpty())
            .toList();
    volumes.removeAll(stopped);
    for (Lineage volume : volumes) {
      long bytes = lost.get(volume).size() * volume.bytes;
      if (bytes
          <= SpaceAdmission.REBUILD.availableBytes(
              new Fullness(servers.get(server).capacity, used))) {
        used += bytes;
        copiedBytes += bytes;
      } else {
        for (int partition : lost.get(volume)) {
          PartitionState entry = volume.entries.get(partition);
          volume.entries.set(partition, entry.without(Set.of(server)).resignedBy(server));
        }
      }
    }
    return stopped;
  }

  /** Drains a working disk to the server's others. Returns false if they lack the space. */
  boolean removeDisk(ServerId server) {
    Server after = servers.get(server).withoutADisk();
    boolean fits = SpaceAdmission.NEED.hasSpace(new Fullness(after.capacity, 0), used(server));
    if (fits) {
      servers.put(server, after);
    }
    return fits;
  }

  /** Returns false if the plan is refused. */
  boolean remove(ServerId server) {
    if (!(PlanMaker.plan(facts(), PlanRequest.removing(server), 0)
        instanceof PlanResult.Planned planned)) {
      return false;
    }
    leaving.add(server);
    planned
        .plan()
        .moves()
        .forEach(move -> volume(move.volumeId()).moves.put(move.partition(), move));
    rebuild();
    assertThat(volumes)
        .as("a plan that was accepted ends")
        .allMatch(its -> copiesAt(server, its) == 0);
    leaving.clear();
    servers.remove(server);
    return true;
  }

  private Lineage volume(VolumeId id) {
    return volumes.stream().filter(volume -> volume.spec.id().equals(id)).findAny().orElseThrow();
  }

  // ---- What follows by itself.

  /** Lets the primaries and the planner work until nothing has moved for some minutes. */
  void settle() {
    rebuild();
    for (int rounds = 0, quiet = 0; quiet < QUIET_ROUNDS; rounds++) {
      assertThat(rounds).as("rounds until rest").isLessThan(300);
      quiet = plan() && rebuild() ? 0 : quiet + 1;
    }
  }

  void pass(Duration time) {
    now += time.toSeconds();
  }

  /** Lets the primaries work alone. Returns whether they have changed anything. */
  boolean rebuild() {
    int rounds = 0;
    while (reconcile()) {
      assertThat(++rounds).as("the primaries' rounds").isLessThan(200);
    }
    volumes.forEach(volume -> volume.moves.clear());
    return rounds > 0;
  }

  private boolean reconcile() {
    PlacementTopology topology = topology();
    ClusterSpace space = space();
    ServerRanking exact = topology.ranking(space);
    Map<ServerId, ServerRanking> ofPrimaries = new HashMap<>();
    Map<ServerId, Integer> begun = new HashMap<>();
    boolean hasChanged = false;
    for (Lineage volume :
        volumes.stream().sorted(Comparator.comparingLong(its -> its.bytes)).toList()) {
      Map<ServerId, ReplicaShares> sharesOfPrimaries = new HashMap<>();
      PartitionMap before = volume.map();
      CopySize size = volume.spec.copyOf(volume.bytes);
      for (int partition = 0; partition < PARTITIONS; partition++) {
        PartitionState entry = volume.entries.get(partition);
        ServerRanking ranking =
            ofPrimaries.computeIfAbsent(entry.primary(), first -> topology.ranking(space));
        ReplicaShares shares =
            sharesOfPrimaries.computeIfAbsent(
                entry.primary(),
                first -> new ReplicaShares(before, volume.spec.replicas(), topology, space));
        PartitionPlacementState situation =
            new PartitionPlacementState(
                partition,
                entry,
                volume.spec.replicas(),
                Set.of(),
                true,
                Stream.ofNullable(volume.moves.get(partition)).toList(),
                Set.of(),
                Set.of(),
                size);
        PlacementStep step = ReplicaPolicy.next(situation, topology, shares, ranking);
        PartitionState next = entry;
        if (step instanceof PlacementStep.HandOver handOver) {
          next =
              entry.next(
                  Stream.concat(Stream.of(handOver.to()), entry.inSync().stream())
                      .distinct()
                      .toList());
        } else if (step instanceof PlacementStep.Arrange arrange) {
          next = entry.placedAt(arrange.replicas());
        } else if (step instanceof PlacementStep.Build build) {
          ServerId to =
              build.candidates().stream()
                  .filter(id -> admits(exact, id, size, build))
                  .findFirst()
                  .orElse(null);
          if (to != null && begun.merge(to, 1, Integer::sum) <= AT_ONCE) {
            ranking.add(to, size);
            shares.add(to);
            exact.add(to, size);
            copiedBytes += volume.bytes;
            next = entry.placedAt(build.replicas(entry, to)).with(to);
          }
        }
        hasChanged |= !next.equals(entry);
        volume.entries.set(partition, next);
      }
    }
    return hasChanged;
  }

  /** The destination's own verdict. */
  private static boolean admits(
      ServerRanking exact, ServerId to, CopySize size, PlacementStep.Build build) {
    return switch (build.cause()) {
      case ZONE -> exact.isRoomy(to, size);
      case PLAN -> exact.admits(to, size, SpaceAdmission.NEED);
      case REBUILD, GROWTH -> exact.admits(to, size, SpaceAdmission.REBUILD);
    };
  }

  private boolean plan() {
    now += ROUND_SECONDS;
    outcome =
        planner.plan(
            BalanceMode.FULL,
            outcome.state(),
            survey(),
            Instant.ofEpochSecond(now),
            Duration.ofSeconds(now));
    for (ReplicaMove shift : outcome.shifts()) {
      CopyLoad copy = shift.copy();
      ServerId from = shift.from().server();
      ServerId to = shift.to().server();
      Lineage volume = volume(copy.lineage());
      volume.moves.put(
          copy.partition(),
          new Move(copy.volume(), copy.lineage(), copy.partition(), from, to, copy.bytes()));
    }
    return !outcome.shifts().isEmpty();
  }

  private PlannerInput survey() {
    Map<ServerId, PlannerInput.Site> sites = new HashMap<>();
    List<ServerReport> reports = new ArrayList<>();
    boolean lacksCopies = !volumes.stream().allMatch(Lineage::isWhole);
    servers.forEach(
        (id, server) -> {
          List<CopyLoad> copies = new ArrayList<>();
          for (Lineage volume : outcome.wantsCopies() ? volumes : List.<Lineage>of()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
              PartitionState entry = volume.entries.get(partition);
              if (entry.replicas().contains(id)) {
                copies.add(
                    new CopyLoad(
                        volume.spec.id(),
                        volume.spec.name(),
                        partition,
                        volume.bytes,
                        0,
                        0,
                        entry.replicas(),
                        entry.inSync().size() == volume.spec.replicas(),
                        "",
                        volume.spec.copyOf(0).fullBytes()));
              }
            }
          }
          DiskLoad disk =
              new DiskLoad(
                  new DiskOrServer(id, 1, "d1"),
                  "ssd",
                  true,
                  true,
                  server.capacity,
                  used(id),
                  0,
                  Activity.NONE,
                  null,
                  copies);
          sites.put(id, new PlannerInput.Site(server.zone, 1, false));
          reports.add(
              new ServerReport(id, List.of(disk), List.of(), null, List.of(), lacksCopies, null));
        });
    return new PlannerInput(reports, sites, Set.of(), false);
  }

  @Override
  public String toString() {
    return servers.entrySet().stream()
        .map(
            its ->
                "%s in %s: %d %% of %d"
                    .formatted(
                        its.getKey(),
                        its.getValue().zone,
                        100 * used(its.getKey()) / its.getValue().capacity,
                        its.getValue().capacity >> 30))
        .collect(Collectors.joining("; "));
  }
}
