package io.sandrift.volume.balance;

import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state of the cluster that one run of the data planner works from: the servers' reports, the
 * absent servers, and the moves in progress.
 *
 * @param sites the running servers
 * @param absent the servers that hold copies and don't report, or are in maintenance
 * @param isMoving whether a plan or the planner's last moves are still in progress
 * @param movesInProgress the replica moves that are being carried out
 * @param links of the servers that report theirs
 * @param plannedByHand the lineages that an administrator's plan has moved within the last day
 */
public record PlannerInput(
    List<ServerReport> reports,
    Map<ServerId, Site> sites,
    Set<ServerId> absent,
    boolean isMoving,
    List<ReplicaMove> movesInProgress,
    Map<ServerId, Link> links,
    Set<VolumeId> plannedByHand) {

  /** Creates an input in which this master has no moves in progress, and knows no links. */
  public PlannerInput(
      List<ServerReport> reports,
      Map<ServerId, Site> sites,
      Set<ServerId> absent,
      boolean isMoving) {
    this(reports, sites, absent, isMoving, List.of(), Map.of(), Set.of());
  }

  /**
   * @param zone empty if it names none
   */
  public record Site(String zone, double weight, boolean isDraining) {}

  public List<DiskLoad> disks() {
    return reports.stream().flatMap(report -> report.disks().stream()).toList();
  }

  public boolean hasFullLink() {
    return links.values().stream().anyMatch(Link::isFull);
  }

  boolean hasBusyLink() {
    return links.values().stream().anyMatch(Link::isBusy);
  }

  boolean isAwayOrDraining(ServerId server) {
    Site site = sites.get(server);
    return absent.contains(server) || (site != null && site.isDraining());
  }

  /** The servers whose disks may only seem busy; see {@link ServerReport#isDisturbed}. */
  Set<ServerId> disturbed() {
    return reports.stream()
        .filter(ServerReport::isDisturbed)
        .map(ServerReport::server)
        .collect(Collectors.toSet());
  }

  /** The volumes in use, over all servers. */
  Collection<VolumeLoad> volumes() {
    Map<String, VolumeLoad> sums = new TreeMap<>();
    reports.forEach(
        report -> report.volumes().forEach(its -> sums.merge(its.name(), its, VolumeLoad::plus)));
    return sums.values();
  }

  /** What the hosts of one volume get, or of all if the name is empty. */
  PlannerDecision.HostPerformance service(String volume) {
    List<VolumeLoad> counted =
        volumes().stream().filter(each -> volume.isEmpty() || each.name().equals(volume)).toList();
    double iops = counted.stream().mapToDouble(VolumeLoad::iops).sum();
    double waiting = counted.stream().mapToDouble(VolumeLoad::waiting).sum();
    return PlannerDecision.HostPerformance.of(iops, waiting);
  }

  /** Whether a server or a disk is away, other than this server and its disks. */
  boolean hasFailureBesides(ServerId server) {
    return absent.stream().anyMatch(other -> !other.equals(server))
        || disks().stream().anyMatch(disk -> !disk.works() && !disk.part().server().equals(server));
  }

  /** Whether no repair is in progress or due. Repairs take priority over balancing. */
  boolean isFullyReplicated() {
    return absent.isEmpty() && reports.stream().noneMatch(ServerReport::lacksCopies);
  }
}
