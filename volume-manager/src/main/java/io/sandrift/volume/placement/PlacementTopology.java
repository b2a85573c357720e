package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.ServerRanking;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The cluster's servers as replica placement sees them: which are running, absent or draining, and
 * their zones and weights.
 *
 * @param present the servers that are registered now
 * @param away the servers that hold replicas and aren't registered
 * @param draining the servers of both kinds that are being emptied
 * @param removed the draining servers that won't come back
 * @param rebuilt the absent servers that have nothing left to rebuild, but only single copies
 */
public record PlacementTopology(
    Map<ServerId, Site> present,
    Set<ServerId> away,
    Set<ServerId> draining,
    Set<ServerId> removed,
    Set<ServerId> rebuilt) {

  /**
   * A server's placement settings.
   *
   * @param zone its failure domain; empty if it names none
   * @param weight its setting, greater than 0; see {@link ClusterSpace#shares}
   */
  public record Site(String zone, double weight) {}

  public PlacementTopology {
    present = Map.copyOf(present);
    away = Set.copyOf(away);
    draining = Set.copyOf(draining);
    removed = Set.copyOf(removed);
    rebuilt = Set.copyOf(rebuilt);
  }

  public PlacementTopology(
      Map<ServerId, Site> present,
      Set<ServerId> away,
      Set<ServerId> draining,
      Set<ServerId> removed) {
    this(present, away, draining, removed, Set.of());
  }

  public boolean isPresent(ServerId server) {
    return present.containsKey(server);
  }

  /** Whether the server may get replicas, and become a primary. */
  public boolean isAvailable(ServerId server) {
    return isPresent(server) && !draining.contains(server);
  }

  /** Whether the server was removed and has stopped, so that no partition waits for it. */
  boolean hasLeft(ServerId server) {
    return !isPresent(server) && removed.contains(server);
  }

  /**
   * Whether a quarter of the servers, and more than one server, is down. That suggests a failed
   * switch or power line rather than failed disks, and rebuilding all their data would fill the
   * remaining servers.
   */
  public boolean isOutage() {
    int missing = missing().size();
    return missing > 1 && missing * 4 >= present.size() + missing;
  }

  /** The absent servers that count towards an outage. */
  public List<ServerId> missing() {
    return away.stream().filter(id -> !hasLeft(id) && !rebuilt.contains(id)).sorted().toList();
  }

  /** The servers that are running or absent. */
  public Set<ServerId> all() {
    Set<ServerId> all = new HashSet<>(present.keySet());
    all.addAll(away);
    return all;
  }

  /** The topology after these servers have stopped. */
  public PlacementTopology without(Set<ServerId> lost) {
    Map<ServerId, Site> running = new HashMap<>(present);
    running.keySet().removeAll(lost);
    Set<ServerId> missed = new HashSet<>(away);
    missed.addAll(lost);
    return new PlacementTopology(running, missed, draining, removed, rebuilt);
  }

  /**
   * The topology after all absent servers have been removed, in which only the given servers take
   * replicas.
   */
  PlacementTopology afterRemovals(Set<ServerId> takers) {
    Set<ServerId> others = all();
    others.removeIf(server -> takers.contains(server) && isAvailable(server));
    return new PlacementTopology(present, away, others, away);
  }

  public ServerRanking ranking(ClusterSpace space) {
    return new ServerRanking(space, this::zone);
  }

  /** Empty if it isn't known. */
  public String zone(ServerId server) {
    Site site = present.get(server);
    return site == null ? "" : site.zone();
  }
}
