package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.LocalityOutlook.Obstacle;
import io.sandrift.volume.balance.PlannedLayout.Copy;
import io.sandrift.volume.balance.PlannedLayout.Disk;
import io.sandrift.volume.balance.ReplicaMove.Goal;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.placement.HomeServer;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves of one lineage (a volume with its snapshots and clones) for one run. The moves
 * hand primary roles to the server of its session, copy the remaining primaries there, which makes
 * it the home server, or spread them over several servers again. The {@link PlannedLayout} that it
 * works on must list all of the lineage's replicas. Used by one thread.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
final class LocalitySearch {

  /** Striping takes no further servers once the lineage has this many. */
  private static final int WIDTH = 6;

  /**
   * What the lists of a lineage's copies say about it.
   *
   * @param bytes of one copy of each partition
   * @param isWeighted whether an administrator has given the servers different shares
   */
  record Inventory(long bytes, boolean isOnHardDisks, boolean isWeighted) {}

  private record PlacedReplica(Copy copy, Disk disk) {
    boolean leads() {
      return copy.load().replicas().get(0).equals(disk.server());
    }

    double heat() {
      return copy.load().reads() + copy.load().writes();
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

  private int copiesMoved;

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

  /** Empty unless the reports list all of so many partitions. */
  Optional<Inventory> inventory(int partitionCount) {
    if (partitions.size() < partitionCount) {
      return Optional.empty();
    }
    return Optional.of(
        new Inventory(
            partitions.values().stream().mapToLong(its -> its.get(0).copy.bytes()).sum(),
            all.stream().anyMatch(held -> held.disk.report.diskClass().equals(DiskClass.HDD)),
            layout.disks.stream().anyMatch(disk -> layout.areWeighted(disk, all.get(0).disk))));
  }

  /** Whether all copies are listed and in sync, and none has a better reason to move. */
  boolean isSettled(int partitionCount) {
    return partitions.size() == partitionCount
        && partitions.values().stream().allMatch(LocalitySearch::isInSync)
        && all.stream().allMatch(held -> held.disk.takesCopies && held.copy.belongsOn(held.disk));
  }

  private static boolean isInSync(List<PlacedReplica> partition) {
    return partition.get(0).leads()
        && partition.stream()
            .map(held -> held.copy.load())
            .allMatch(load -> load.settled() && load.replicas().size() == partition.size());
  }

  int copiesMoved() {
    return copiesMoved;
  }

  /**
   * Hands a server the primary roles of which it has a copy, and returns their number.
   *
   * @param isUrgent whether its disks get them although they are busy
   */
  int handOverTo(ServerId server, boolean isUrgent) {
    int roles = 0;
    for (List<PlacedReplica> partition : partitions.values()) {
      if (isInSync(partition)
          && handOver(
              partition,
              disk ->
                  disk.server().equals(server)
                      && (isUrgent || disk.busy() < MoveSearch.HALF_BUSY))) {
        roles++;
      }
    }
    return roles;
  }

  /**
   * Hands over the primary roles that load a full link, and returns their number. A role goes to
   * the session's server if that has a copy, and never leaves it.
   */
  int relieve(FullLinkHandovers links, FollowedVolume volume) {
    ServerId session = Objects.requireNonNull(volume.stay.server());
    double read = volume.stay.readBytes() / volume.partitions();
    double written = volume.stay.writtenBytes() / volume.partitions();
    int roles = 0;
    for (List<PlacedReplica> partition : partitions.values()) {
      CopyLoad load = partition.get(0).copy.load();
      boolean isAtSession = load.replicas().contains(session);
      if (isInSync(partition)
          && (isAtSession || !volume.handedOff.contains(load.partition()))
          && handOver(
              partition,
              disk ->
                  (!isAtSession || disk.server().equals(session))
                      && links.accepts(load.replicas(), disk.server(), session, read, written))) {
        volume.handedOff.add(load.partition());
        roles++;
      }
    }
    return roles;
  }

  /**
   * Copies the partitions that a server lacks there, the busiest first, as far as the batch has
   * space.
   *
   * @param isUrgent whether a full link makes it worth loading the disks further
   * @return why none can be copied; null if some can
   */
  @Nullable Obstacle gatherAt(ServerId home, CopyBatch batch, int maxCopies, boolean isUrgent) {
    double maxBusy = isUrgent ? MoveSearch.OVERLOADED : MoveSearch.HALF_BUSY;
    Set<String> classes =
        all.stream().map(held -> held.disk.report.diskClass()).collect(Collectors.toSet());
    for (String diskClass : classes) {
      List<Disk> disks =
          layout.disks.stream()
              .filter(disk -> disk.takesCopies && disk.server().equals(home))
              .filter(disk -> disk.report.diskClass().equals(diskClass))
              .toList();
      if (disks.stream().anyMatch(disk -> disk.busy() >= maxBusy)) {
        return Obstacle.BUSY_DISKS;
      } else if (disks.isEmpty() || !hasFreeSpace(home, disks)) {
        return Obstacle.NO_SPACE;
      }
    }
    List<List<PlacedReplica>> lacking =
        partitions.values().stream()
            .filter(partition -> !partition.get(0).copy.load().replicas().contains(home))
            .sorted(Comparator.comparingDouble(partition -> -partition.get(0).heat()))
            .toList();
    boolean isBatchFull = false;
    for (List<PlacedReplica> partition : lacking) {
      if (!batch.hasSpaceFor(home) || !batch.hasSpaceFrom(partition.get(0).disk.server())) {
        isBatchFull = true;
      } else if (copiesMoved < maxCopies) {
        // The role moves with the primary's copy, but the zones may allow only another.
        for (PlacedReplica held : partition) {
          if (move(held, home::equals, batch)) {
            break;
          }
        }
      }
    }
    return copiesMoved > 0 || isBatchFull || lacking.isEmpty() ? null : Obstacle.NO_SPACE;
  }

  /** Whether a server's disks of one class have free space for the volume at its full size. */
  private boolean hasFreeSpace(ServerId home, List<Disk> disks) {
    long missing = 0;
    long unwritten = 0;
    for (List<PlacedReplica> partition : partitions.values()) {
      Copy copy = partition.get(0).copy;
      unwritten += Math.max(0, copy.load().fullBytes() - copy.bytes());
      missing += copy.load().replicas().contains(home) ? 0 : copy.bytes();
    }
    long capacity = disks.stream().mapToLong(disk -> disk.report.capacityBytes()).sum();
    long used = disks.stream().mapToLong(disk -> disk.report.usedBytes() + disk.arriving).sum();
    double added = (double) missing / capacity;
    return HomeServer.hasFreeSpace(capacity - used - missing, unwritten)
        && disks.stream()
            .allMatch(disk -> growth.expectedFill(disk, 0) + added <= HomeServer.MAX_FILL);
  }

  /**
   * Takes copies and roles from the server that leads most, until it has only its share. Returns
   * whether it has found any.
   */
  boolean stripe(CopyBatch batch) {
    int before = layout.shifts.size();
    ServerId home = Collections.max(leads.entrySet(), Map.Entry.comparingByValue()).getKey();
    Predicate<ServerId> lacksLeads = server -> hasFewer(leads, server, home);
    Predicate<ServerId> lacksCopies =
        server ->
            hasFewer(copies, server, home) && (copies.containsKey(server) || copies.size() < WIDTH);
    for (List<PlacedReplica> partition : partitions.values()) {
      PlacedReplica primary = partition.get(0);
      if (batch.hasSpaceFrom(home)
          && primary.disk.server().equals(home)
          && layout.mayLeave(primary.copy, primary.disk)
          && !move(primary, lacksCopies.and(lacksLeads), batch)) {
        handOver(partition, disk -> lacksLeads.test(disk.server()));
      }
    }
    return layout.shifts.size() > before;
  }

  private static boolean hasFewer(Map<ServerId, Integer> counts, ServerId server, ServerId than) {
    return counts.getOrDefault(server, 0) + 1 < counts.getOrDefault(than, 0);
  }

  private boolean handOver(List<PlacedReplica> partition, Predicate<Disk> isWanted) {
    Optional<Disk> to =
        partition.stream()
            .filter(held -> !held.leads() && held.disk.takesCopies)
            .filter(held -> layout.mayBePrimary(held.copy, held.disk))
            .map(PlacedReplica::disk)
            .filter(isWanted)
            .findFirst();
    to.ifPresent(disk -> planMove(partition.get(0), disk, Goal.LEAD));
    return to.isPresent();
  }

  /**
   * Spreads the replicas evenly over the disks, since those of a thin volume don't show in the
   * disks' fill yet.
   */
  private boolean move(PlacedReplica held, Predicate<ServerId> isWanted, CopyBatch batch) {
    Optional<Disk> to =
        layout.disks.stream()
            .filter(disk -> isWanted.test(disk.server()) && suits(held, disk))
            .min(
                Comparator.comparingDouble(
                    disk ->
                        (1.0 + disk.arrivals + MoveSearch.siblings(held.copy, disk))
                            / disk.report.capacityBytes()));
    if (to.isPresent()) {
      planMove(held, to.get(), Goal.LOCALITY);
      batch.add(held.copy.load().replicas().get(0), to.get().server(), held.copy.bytes());
      copiesMoved++;
    }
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
