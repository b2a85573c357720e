package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.PlannedLayout.Copy;
import io.sandrift.volume.balance.PlannedLayout.Disk;
import io.sandrift.volume.balance.ReplicaMove.Goal;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.placement.HomeServer;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Plans one batch of replica moves for a lineage (a volume with its snapshots and clones). The
 * moves either gather the primaries of its partitions on one server, called its home server, or
 * spread them over several servers again. The {@link PlannedLayout} that it works on must list all
 * of the lineage's replicas. Used by one thread.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
final class LocalitySearch {

  /** Batches are small, so that the home server's disks are measured again before they get more. */
  private static final int MAX_MOVES = 16;

  /** A new home server stays this far below the fill at which it would give copies away again. */
  private static final double MARGIN = 0.05;

  /** Striping takes no further servers once the lineage has this many. */
  private static final int WIDTH = 6;

  private record PlacedReplica(Copy copy, Disk disk) {
    boolean leads() {
      return copy.load().replicas().get(0).equals(disk.server());
    }
  }

  private final PlannedLayout layout;
  private final MoveSearch search;
  private final RecentReplicaMoves recentMoves;
  private final DiskFillForecast growth;
  private final List<PlacedReplica> all = new ArrayList<>();

  /** The copies of each partition, the preferred primary's first. */
  private final Map<Integer, List<PlacedReplica>> partitions = new TreeMap<>();

  // By server, after the moves so far.
  private final Map<ServerId, Integer> copies = new TreeMap<>();
  private final Map<ServerId, Integer> leads = new TreeMap<>();

  LocalitySearch(
      VolumeId lineage,
      PlannedLayout layout,
      MoveSearch search,
      RecentReplicaMoves recentMoves,
      DiskFillForecast growth) {
    this.layout = layout;
    this.search = search;
    this.recentMoves = recentMoves;
    this.growth = growth;
    for (Disk disk : layout.disks) {
      disk.copies.stream()
          .filter(copy -> copy.load().lineage().equals(lineage))
          .forEach(copy -> all.add(new PlacedReplica(copy, disk)));
    }
    all.sort(Comparator.comparing(held -> !held.leads()));
    for (PlacedReplica held : all) {
      partitions
          .computeIfAbsent(held.copy.load().partition(), first -> new ArrayList<>())
          .add(held);
      copies.merge(held.disk.server(), 1, Integer::sum);
      leads.merge(held.disk.server(), held.leads() ? 1 : 0, Integer::sum);
    }
  }

  /** Whether all copies are in sync, and none has a better reason to move. */
  boolean isSettled() {
    return !all.isEmpty()
        && all.stream()
            .allMatch(
                held ->
                    held.copy.load().settled()
                        && held.disk.takesCopies
                        && held.copy.belongsOn(held.disk)
                        && layout.holders(held.copy).size() == held.copy.load().replicas().size());
  }

  /** Whether an administrator has given its servers different shares. */
  boolean isWeighted() {
    return layout.disks.stream().anyMatch(disk -> layout.areWeighted(disk, all.get(0).disk));
  }

  void gatherAt(ServerId home) {
    if (!all.stream()
        .map(held -> held.disk.report.diskClass())
        .distinct()
        .allMatch(diskClass -> canHold(home, diskClass))) {
      return;
    }
    for (List<PlacedReplica> partition : partitions.values()) {
      if (layout.shifts.size() < MAX_MOVES
          && !partition.get(0).disk.server().equals(home)
          && !handOver(partition, home::equals)) {
        // The role moves with the primary's copy, but the zones may allow only another.
        for (PlacedReplica held : partition) {
          if (move(held, home::equals)) {
            break;
          }
        }
      }
    }
  }

  /**
   * Whether a server's disks of a class are idle enough, and have free space for the volume at its
   * full size.
   */
  private boolean canHold(ServerId home, String diskClass) {
    List<Disk> disks =
        layout.disks.stream()
            .filter(
                disk ->
                    disk.takesCopies
                        && disk.server().equals(home)
                        && disk.report.diskClass().equals(diskClass))
            .toList();
    double capacity =
        disks.stream().mapToDouble(disk -> (double) disk.report.capacityBytes()).sum();
    // What has arrived counts as free, so that the answer is the same for each batch.
    long free = (long) capacity - disks.stream().mapToLong(disk -> disk.report.usedBytes()).sum();
    long missing = 0;
    long size = 0;
    for (List<PlacedReplica> partition : partitions.values()) {
      Copy copy = partition.get(0).copy;
      size += Math.max(copy.bytes(), copy.load().fullBytes());
      if (copy.load().replicas().contains(home)) {
        free += copy.bytes();
      } else {
        missing += copy.bytes();
      }
    }
    boolean lacksCopies = copies.getOrDefault(home, 0) < partitions.size();
    for (Disk disk : disks) {
      boolean hasSpace =
          growth.expectedFill(disk, 0) + missing / capacity
                  <= search.fullestHomeServer(disk) - MARGIN
              && HomeServer.hasFreeSpace(free, size);
      if (disk.busy() >= MoveSearch.HALF_BUSY || (lacksCopies && !hasSpace)) {
        return false;
      }
    }
    return !disks.isEmpty() && !diskClass.equals(DiskClass.HDD);
  }

  /** Takes copies and roles from the server that leads most, until it has only its share. */
  void stripe() {
    ServerId home = Collections.max(leads.entrySet(), Map.Entry.comparingByValue()).getKey();
    Predicate<ServerId> lacksLeads = server -> hasFewer(leads, server, home);
    Predicate<ServerId> lacksCopies =
        server ->
            hasFewer(copies, server, home) && (copies.containsKey(server) || copies.size() < WIDTH);
    for (List<PlacedReplica> partition : partitions.values()) {
      PlacedReplica primary = partition.get(0);
      if (layout.shifts.size() < MAX_MOVES
          && primary.disk.server().equals(home)
          && layout.mayLeave(primary.copy, primary.disk)
          && !move(primary, lacksCopies.and(lacksLeads))) {
        handOver(partition, lacksLeads);
      }
    }
  }

  private static boolean hasFewer(Map<ServerId, Integer> counts, ServerId server, ServerId than) {
    return counts.getOrDefault(server, 0) + 1 < counts.getOrDefault(than, 0);
  }

  private boolean handOver(List<PlacedReplica> partition, Predicate<ServerId> isWanted) {
    Optional<Disk> to =
        partition.stream()
            .filter(held -> layout.mayBePrimary(held.copy, held.disk))
            .map(PlacedReplica::disk)
            .filter(disk -> isWanted.test(disk.server()))
            .findFirst();
    to.ifPresent(disk -> planMove(partition.get(0), disk, Goal.LEAD));
    return to.isPresent();
  }

  /**
   * Spreads the replicas evenly over the disks, since those of a thin volume don't show in the
   * disks' fill yet.
   */
  private boolean move(PlacedReplica held, Predicate<ServerId> isWanted) {
    Optional<Disk> to =
        layout.disks.stream()
            .filter(disk -> isWanted.test(disk.server()) && suits(held, disk))
            .min(
                Comparator.comparingDouble(
                    disk ->
                        (1.0 + disk.arrivals + MoveSearch.siblings(held.copy, disk))
                            / disk.report.capacityBytes()));
    to.ifPresent(disk -> planMove(held, disk, Goal.LOCALITY));
    return to.isPresent();
  }

  private boolean suits(PlacedReplica held, Disk to) {
    return layout.mayLeave(held.copy, held.disk)
        && to.report.diskClass().equals(held.disk.report.diskClass())
        && to.busy() <= MoveSearch.OVERLOADED
        && layout.mayBePrimary(held.copy, to)
        && recentMoves.allows(held.copy, held.disk, to)
        && search.keepsFreeSpace(held.copy, to)
        && layout.suits(held.copy, held.disk, to, SpaceAdmission.BALANCE);
  }

  private void planMove(PlacedReplica held, Disk to, Goal goal) {
    layout.shift(held.copy, held.disk, to, goal);
    if (held.leads()) {
      count(leads, held.disk, to);
    }
    if (goal != Goal.LEAD) {
      count(copies, held.disk, to);
    }
  }

  private static void count(Map<ServerId, Integer> counts, Disk from, Disk to) {
    counts.merge(from.server(), -1, Integer::sum);
    counts.merge(to.server(), 1, Integer::sum);
  }
}
