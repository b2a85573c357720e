package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.ServerRanking;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * The planner's working model of the disks and their replicas, as they will be after the moves
 * planned so far in this run. Used by one thread.
 */
final class PlannedLayout {

  /** The assumed accesses per second of a disk that no probe has measured. */
  private static final double HDD_SPEED = 150;

  private static final double OTHER_SPEED = 5000;
  private static final double TEST_VALID_SECONDS = 120;

  /** A disk begins no further copy once it gives or takes this much, so that plans stay short. */
  private static final long BATCH_BYTES = 16L << 30;

  record Partition(VolumeId lineage, int number) {
    static Partition of(CopyLoad copy) {
      return new Partition(copy.lineage(), copy.partition());
    }
  }

  /** One copy of a partition. */
  record Place(Partition partition, ServerId server) {
    static Place after(ReplicaMove shift) {
      return new Place(Partition.of(shift.copy()), shift.to().server());
    }
  }

  /**
   * @param heat its writes, and an equal share of the partition's reads, since any copy can answer
   * @param led all reads of the partition if it is the primary, else 0
   */
  record Copy(CopyLoad load, double heat, double led) {
    long bytes() {
      return load.bytes();
    }

    CopySize size() {
      return new CopySize(bytes(), 0);
    }

    /** The servers of the partition's other copies. */
    List<ServerId> others(Disk own) {
      return load.replicas().stream().filter(other -> !other.equals(own.server())).toList();
    }

    /** Whether the disk is of the class that its volume asks for. */
    boolean belongsOn(Disk disk) {
      return SpaceAdmission.isInClass(load.diskClass(), disk.report.diskClass());
    }
  }

  static final class Disk {
    final DiskLoad report;
    final List<Copy> copies = new ArrayList<>();
    boolean isSlow;
    boolean takesCopies;
    double speed;
    double heat;
    double led;

    /** The reads that it would lead if all copies led equally often. */
    double readShare;

    int arrivals;
    long arriving;
    long leaving;

    Disk(DiskLoad report) {
      this.report = report;
      this.heat = report.activity().heat();
    }

    ServerId server() {
      return report.part().server();
    }

    double busy() {
      return report.activity().busy();
    }

    /** The disk's heat (accesses per second) plus this much more, relative to its speed. */
    double load(double more) {
      return (heat + more) / speed;
    }

    /** How full it will be, with this many additional bytes. */
    double fill(long more) {
      return fullness(more).share();
    }

    Fullness fullness(long more) {
      return new Fullness(report.capacityBytes(), report.usedBytes(), report.trashBytes())
          .plus(arriving - leaving + more);
    }
  }

  final List<Disk> disks = new ArrayList<>();
  final List<ReplicaMove> shifts = new ArrayList<>();
  private final Map<ServerId, PlannerInput.Site> sites;
  private final Map<VolumeId, String> usedFrom;
  private final ServerRanking ranking;
  private final boolean isFullyReplicated;
  private final Map<Partition, List<Disk>> holders = new HashMap<>();
  private final Set<Place> shifted = new HashSet<>();

  // One copy of a partition moves at a time.
  private final Set<Partition> withinServers = new HashSet<>();
  private final Set<Partition> betweenServers = new HashSet<>();

  /**
   * @param usedFrom the zone of each lineage that is used from just one
   */
  PlannedLayout(PlannerInput survey, Set<DiskOrServer> slow, Map<VolumeId, String> usedFrom) {
    this.usedFrom = usedFrom;
    this.sites = survey.sites();
    this.isFullyReplicated = survey.isFullyReplicated();
    List<DiskLoad> all =
        survey.disks().stream().filter(disk -> disk.works() && disk.capacityBytes() > 0).toList();
    Map<Partition, Double> reads = new HashMap<>();
    all.forEach(
        disk ->
            disk.copies()
                .forEach(copy -> reads.merge(Partition.of(copy), copy.reads(), Double::sum)));
    Map<String, Double> usual = new HashMap<>();
    boolean hasAddedDisks = all.stream().anyMatch(disk -> disk.part().disk() > 0);
    for (DiskLoad report : all) {
      Disk disk = new Disk(report);
      PlannerInput.Site site = sites.get(disk.server());
      // A machine that has just joined is about to get disks; its system disk is not for data.
      boolean isSystemDisk = hasAddedDisks && report.part().disk() == 0 && report.usedBytes() == 0;
      disk.isSlow = slow.contains(report.part()) || slow.contains(DiskOrServer.of(disk.server()));
      disk.takesCopies =
          report.takesCopies()
              && !disk.isSlow
              && !isSystemDisk
              && site != null
              && !site.isDraining();
      double ofClass =
          usual.computeIfAbsent(report.diskClass(), name -> usualSpeed(name, all, slow));
      // A single probe is rough, and may be from before the disk has changed.
      disk.speed = disk.isSlow ? tested(report).orElse(ofClass) : ofClass;
      report.copies().forEach(copy -> add(disk, copy, reads.getOrDefault(Partition.of(copy), 0.0)));
      if (report.takesCopies()) {
        disks.add(disk); // the others are being drained by their servers
      }
    }
    // Growth is measured here, so nothing counts as provisioned.
    Map<ServerId, Fullness> sums = new HashMap<>();
    disks.forEach(disk -> sums.merge(disk.server(), disk.fullness(0), Fullness::and));
    Map<ServerId, ClusterSpace.Server> servers = new HashMap<>();
    sums.forEach((id, sum) -> servers.put(id, new ClusterSpace.Server(sum, 0)));
    ranking = new ServerRanking(new ClusterSpace(servers, 0), this::zone);
  }

  private void add(Disk disk, CopyLoad load, double reads) {
    double share = reads / load.replicas().size();
    Copy copy =
        new Copy(
            load, load.writes() + share, load.replicas().get(0).equals(disk.server()) ? reads : 0);
    disk.copies.add(copy);
    disk.heat += share - load.reads();
    disk.led += copy.led();
    disk.readShare += share;
    holders.computeIfAbsent(Partition.of(load), first -> new ArrayList<>()).add(disk);
  }

  private static OptionalDouble tested(DiskLoad disk) {
    Speed speed = disk.speed();
    return speed == null || speed.ageSeconds() > TEST_VALID_SECONDS
        ? OptionalDouble.empty()
        : OptionalDouble.of(Math.max(1, speed.rate()));
  }

  private static double usualSpeed(String diskClass, List<DiskLoad> all, Set<DiskOrServer> slow) {
    double[] speeds =
        all.stream()
            .filter(disk -> disk.diskClass().equals(diskClass) && !slow.contains(disk.part()))
            .flatMapToDouble(disk -> tested(disk).stream())
            .sorted()
            .toArray();
    if (speeds.length > 0) {
      return speeds[speeds.length / 2];
    }
    return diskClass.equals("hdd") ? HDD_SPEED : OTHER_SPEED;
  }

  /** Whether a replica may move. That requires all replicas of its partition to be in sync. */
  boolean mayLeave(Copy copy, Disk from) {
    return copy.load().settled()
        && from.leaving < BATCH_BYTES
        && !shifted.contains(new Place(Partition.of(copy.load()), from.server()));
  }

  /**
   * Whether a disk can take a replica. Data that have yet to leave the disk don't count as free
   * space.
   */
  boolean suits(Copy copy, Disk from, Disk to, SpaceAdmission terms) {
    List<ServerId> replicas = copy.load().replicas();
    return to.takesCopies
        && !to.equals(from)
        && isFree(copy, from, to)
        && to.arriving < BATCH_BYTES
        && terms.hasSpace(to.fullness(to.leaving), copy.bytes())
        && terms.allowsClass(
            copy.load().diskClass(), from.report.diskClass(), to.report.diskClass())
        && (to.server().equals(from.server())
            || (!replicas.contains(to.server()) && allowsZones(copy, from, to)));
  }

  private boolean allowsZones(Copy copy, Disk from, Disk to) {
    return ranking.allowsMove(
        from.server(), to.server(), copy.size(), copy.others(from), !isFullyReplicated);
  }

  boolean keepsZones(Copy copy, Disk from, Disk to) {
    return ranking.keepsZones(from.server(), to.server(), copy.others(from));
  }

  boolean isFree(Copy copy, Disk from, Disk to) {
    return !moving(from, to).contains(Partition.of(copy.load()));
  }

  private Set<Partition> moving(Disk from, Disk to) {
    return from.server().equals(to.server()) ? withinServers : betweenServers;
  }

  /**
   * The moves to begin now. A replica that moves within its server falls out of sync for a moment,
   * whereas one for another server is built first. So moves within a server wait until no others
   * are left.
   */
  List<ReplicaMove> batch() {
    return shifts.stream()
        .filter(
            shift ->
                betweenServers.isEmpty()
                    || shift.copy().replicas().size() == 1
                    || !shift.from().server().equals(shift.to().server()))
        .toList();
  }

  /** Whether a primary role may move to that disk without {@link ZoneAffinity} moving it back. */
  boolean mayBePrimary(Copy copy, Disk to) {
    String zone = usedFrom.get(copy.load().lineage());
    return zone == null
        || zone.equals(zone(to.server()))
        || copy.load().replicas().stream().map(this::zone).noneMatch(zone::equals);
  }

  String zone(ServerId server) {
    PlannerInput.Site site = sites.get(server);
    return site == null ? "" : site.zone();
  }

  /** Whether an administrator has given the two servers different shares of the data. */
  boolean areWeighted(Disk one, Disk other) {
    PlannerInput.Site first = sites.get(one.server());
    PlannerInput.Site second = sites.get(other.server());
    return first != null && second != null && first.weight() != second.weight();
  }

  /** The disks that are known to have a copy of the same partition. */
  List<Disk> holders(Copy copy) {
    return holders.getOrDefault(Partition.of(copy.load()), List.of());
  }

  void shift(Copy copy, Disk from, Disk to, ReplicaMove.Goal goal) {
    shifts.add(new ReplicaMove(copy.load(), from.report.part(), to.report.part(), goal));
    shifted.add(new Place(Partition.of(copy.load()), from.server()));
    moving(from, to).add(Partition.of(copy.load()));
    from.led -= copy.led();
    to.led += copy.led();
    if (goal != ReplicaMove.Goal.LEAD) {
      from.heat -= copy.heat();
      to.heat += copy.heat();
      from.leaving += copy.bytes();
      to.arriving += copy.bytes();
      to.arrivals++;
      ranking.add(from.server(), copy.size().negated());
      ranking.add(to.server(), copy.size());
    }
  }
}
