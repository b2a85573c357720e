package io.sandrift.deploy.simulation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.DataPlanner;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.balance.PlannerInput;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates disks and volumes with two replicas in virtual time, to run the real {@link
 * DataPlanner}, which moves reads and data off slow, hot and full disks. Each volume has one host,
 * whose rate is limited by the volume's slowest disk. A replica move takes a third of the time of
 * the disks that it reads and writes. No replica is ever taken out of the in-sync set for being
 * slow, since only one would be left.
 */
final class SimulatedDisks {

  static final double SPEED = 1000;
  static final long CAPACITY_BYTES = 100L << 30;
  static final int PARTITIONS = 12;

  private static final double WRITES = 0.3;
  private static final double COPYING = 1.0 / 3;
  private static final double BYTES_OF_A_COPYING_ACCESS = 1 << 20;
  private static final double NOISE = 0.2;
  private static final int HOST_DEPTH = 8;
  private static final double STEP_SECONDS = DataPlanner.INTERVAL.toSeconds();

  static final class Disk {
    final DiskOrServer part;
    double speed = SPEED;
    private Standing standing = Standing.NORMAL;
    private double offered;
    private double done;
    private int copying;
    private double tested;
    private double testedAt = Double.NaN;

    private Disk(DiskOrServer part) {
      this.part = part;
    }

    /** The share of what it is asked that it does. */
    private double served() {
      return Math.min(1, speed * (copying > 0 ? 1 - COPYING : 1) / offered);
    }
  }

  static final class Volume {
    final VolumeName name;
    final List<List<Disk>> partitions = new ArrayList<>();
    double demand;
    double iops;
    int minIops;
    private final VolumeId id;
    private final long partitionBytes;
    private double asked;

    private Volume(int number, double demand, long partitionBytes) {
      this.name = new VolumeName("v" + number);
      this.id = new VolumeId(new UUID(0, number));
      this.demand = demand;
      this.partitionBytes = partitionBytes;
    }

    double share() {
      return iops / demand;
    }
  }

  /** Gets one copy's part in each command of its volume. */
  private interface CopyVisitor {
    void visit(Volume volume, int partition, Disk disk, double reads, double writes);
  }

  final List<Disk> disks = new ArrayList<>();
  final List<Volume> volumes = new ArrayList<>();
  BalanceMode mode;
  int shifts;
  boolean lacksCopies;

  private final Map<DiskOrServer, Disk> byPart = new HashMap<>();
  private final Map<ServerId, PlannerInput.Site> sites = new LinkedHashMap<>();
  private final Map<ReplicaMove, Double> bytesLeft = new LinkedHashMap<>();
  private final Random random;
  private DataPlanner planner = new DataPlanner();
  private DataPlanner.Outcome outcome =
      new DataPlanner.Outcome(BalanceState.EMPTY, Set.of(), List.of(), List.of(), false);
  private double now;

  SimulatedDisks(BalanceMode mode, long seed) {
    this.mode = mode;
    this.random = new Random(seed);
  }

  /** Disks that follow each other in {@link #disks} are on different servers. */
  void addServers(int count, int disksEach) {
    int first = sites.size();
    for (int i = 0; i < count * disksEach; i++) {
      ServerId server = new ServerId("s" + (first + i % count));
      Disk disk = new Disk(new DiskOrServer(server, 1 + i / count, "d" + (1 + i / count)));
      sites.put(server, new PlannerInput.Site("", 1, false));
      byPart.put(disk.part, disk);
      disks.add(disk);
    }
  }

  /** Adds a volume that is spread evenly over so many disks, from the first on. */
  Volume addVolume(double demand, long partitionBytes, int firstDisk, int width) {
    Volume volume = new Volume(volumes.size(), demand, partitionBytes);
    for (int p = 0; p < PARTITIONS; p++) {
      int pair = firstDisk + 2 * (p / 2) % width;
      volume.partitions.add(
          new ArrayList<>(
              List.of(
                  disks.get((pair + p % 2) % disks.size()),
                  disks.get((pair + 1 - p % 2) % disks.size()))));
    }
    volumes.add(volume);
    return volume;
  }

  /** The commands a second that keep so many disks wholly busy. */
  static double iopsOf(double diskCount) {
    return diskCount * SPEED / (1 + WRITES);
  }

  BalanceState state() {
    return outcome.state();
  }

  /** Another server takes the planner over, with nothing but the stored state. */
  void replaceMaster() {
    planner = new DataPlanner();
  }

  void run(double seconds) {
    for (double end = now + seconds; now < end; now += STEP_SECONDS) {
      copy();
      serve();
      PlannerInput survey = survey();
      for (DiskOrServer part : outcome.tests()) {
        disk(part).tested = noisy(disk(part).speed);
        disk(part).testedAt = now;
      }
      outcome =
          planner.plan(
              mode,
              state(),
              survey,
              Instant.ofEpochSecond((long) now),
              Duration.ofSeconds((long) now));
      disks.forEach(disk -> disk.standing = Standing.NORMAL);
      state().slow().forEach(slow -> disk(slow.part()).standing = slow.standing());
      outcome.shifts().forEach(this::begin);
    }
  }

  private void begin(ReplicaMove shift) {
    shifts++;
    if (shift.goal() == ReplicaMove.Goal.LEAD) {
      Collections.reverse(holders(shift));
    } else {
      bytesLeft.put(shift, (double) shift.copy().bytes());
    }
  }

  private void copy() {
    bytesLeft.forEach(
        (shift, left) -> {
          if (left <= 0) {
            Collections.replaceAll(holders(shift), disk(shift.from()), disk(shift.to()));
          }
        });
    bytesLeft.values().removeIf(left -> left <= 0);
    disks.forEach(disk -> disk.copying = 0);
    bytesLeft.keySet().forEach(shift -> ends(shift).forEach(disk -> disk.copying++));
    bytesLeft.replaceAll(
        (shift, left) ->
            left
                - STEP_SECONDS
                    * COPYING
                    * BYTES_OF_A_COPYING_ACCESS
                    * ends(shift)
                        .mapToDouble(disk -> disk.speed / disk.copying)
                        .min()
                        .orElseThrow());
  }

  private Stream<Disk> ends(ReplicaMove shift) {
    return Stream.of(
        shift.changesServer() ? primary(holders(shift)) : disk(shift.from()), disk(shift.to()));
  }

  private void serve() {
    Map<String, Integer> limits =
        outcome.limits().stream()
            .collect(Collectors.toMap(NeighbourLimit::volume, NeighbourLimit::maxIops));
    for (Volume volume : volumes) {
      volume.asked =
          Math.min(volume.demand, limits.getOrDefault(volume.name.value(), Integer.MAX_VALUE));
      volume.iops = volume.asked;
    }
    for (Disk disk : disks) {
      disk.offered = 0;
      disk.done = 0;
    }
    forEachCopy(
        (volume, p, disk, reads, writes) -> disk.offered += volume.asked * (reads + writes));
    forEachCopy(
        (volume, p, disk, reads, writes) ->
            volume.iops = Math.min(volume.iops, volume.asked * disk.served()));
    forEachCopy((volume, p, disk, reads, writes) -> disk.done += volume.iops * (reads + writes));
  }

  private void forEachCopy(CopyVisitor visitor) {
    for (Volume volume : volumes) {
      for (int p = 0; p < PARTITIONS; p++) {
        List<Disk> holders = volume.partitions.get(p);
        for (Disk disk : holders) {
          visitor.visit(
              volume,
              p,
              disk,
              disk.equals(primary(holders)) ? (1 - WRITES) / PARTITIONS : 0,
              WRITES / PARTITIONS);
        }
      }
    }
  }

  private static Disk primary(List<Disk> holders) {
    return holders.get(holders.get(1).standing.compareTo(holders.get(0).standing) < 0 ? 1 : 0);
  }

  private PlannerInput survey() {
    Map<Disk, List<CopyLoad>> copies = new HashMap<>();
    forEachCopy(
        (volume, p, disk, reads, writes) -> {
          List<Disk> holders = volume.partitions.get(p);
          copies
              .computeIfAbsent(disk, first -> new ArrayList<>())
              .add(
                  new CopyLoad(
                      volume.id,
                      volume.name,
                      p,
                      volume.partitionBytes,
                      noisy(volume.iops * reads),
                      noisy(volume.iops * writes),
                      List.of(holders.get(0).part.server(), holders.get(1).part.server()),
                      true,
                      "",
                      volume.partitionBytes));
        });
    Map<ServerId, List<DiskLoad>> loads = new LinkedHashMap<>();
    disks.forEach(
        disk ->
            loads
                .computeIfAbsent(disk.part.server(), first -> new ArrayList<>())
                .add(load(disk, copies.getOrDefault(disk, List.of()))));
    List<VolumeLoad> used =
        volumes.stream()
            .map(
                each ->
                    new VolumeLoad(
                        each.name.value(),
                        each.id,
                        each.minIops,
                        each.iops,
                        each.iops < each.asked ? HOST_DEPTH : 0.5))
            .toList();
    List<ServerReport> reports = new ArrayList<>();
    loads.forEach(
        (server, its) ->
            reports.add(
                new ServerReport(
                    server,
                    its,
                    List.of(),
                    null,
                    reports.isEmpty() ? used : List.of(),
                    lacksCopies,
                    null)));
    return new PlannerInput(reports, sites, Set.of(), !bytesLeft.isEmpty());
  }

  /** Like a disk with a quota, it looks nearly idle until it is nearly saturated. */
  private DiskLoad load(Disk disk, List<CopyLoad> copies) {
    double busy =
        Math.pow(Math.min(1, disk.done / disk.speed + (disk.copying > 0 ? COPYING : 0)), 4);
    double waitMillis = 1000 / disk.speed / Math.max(1 - busy, 0.25 / HOST_DEPTH);
    double heat = copies.stream().mapToDouble(copy -> copy.reads() + copy.writes()).sum();
    return new DiskLoad(
        disk.part,
        "ssd",
        true,
        true,
        CAPACITY_BYTES,
        copies.stream().mapToLong(CopyLoad::bytes).sum(),
        0,
        new Activity(busy, waitMillis, disk.done, heat),
        Double.isNaN(disk.testedAt) ? null : new Speed(disk.tested, now - disk.testedAt),
        outcome.wantsCopies() ? copies : List.of());
  }

  private double noisy(double value) {
    return value * (1 + NOISE * (2 * random.nextDouble() - 1));
  }

  private Disk disk(DiskOrServer part) {
    return Objects.requireNonNull(byPart.get(part));
  }

  private List<Disk> holders(ReplicaMove shift) {
    return volumes
        .get((int) shift.copy().lineage().value().getLeastSignificantBits())
        .partitions
        .get(shift.copy().partition());
  }
}
