package io.sandrift.volume.space;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.space.Fullness.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Ranks the servers that could receive a replica, by free space, zone and the caller's preference.
 * New volumes, rebuilds and removals use {@link #rank}. Moves for balance or performance choose by
 * their gain among the moves that this class {@linkplain #allowsMove allows}, so that none undoes
 * the work of another. The criteria, in order:
 *
 * <ol>
 *   <li>The server stays under 90 % full. The replica's {@link SpaceAdmission} says whether it may
 *       exceed that.
 *   <li>The replica is in another zone than the partition's other replicas, if a server there has
 *       {@linkplain #isRoomy ample space}.
 *   <li>The caller's preference: the class of disk, and the speed.
 *   <li>The server has ample space.
 *   <li>An even distribution.
 * </ol>
 *
 * <p>A replica moves into a separate zone only while the server there stays under 85 %, and leaves
 * it only above 90 %, so no replica moves back and forth. The only mutable state is the replicas
 * that are {@linkplain #add added}; used by one thread.
 */
public final class ServerRanking {

  /**
   * An overprovisioned server has ample space only while its ratio of provisioned space is at most
   * this multiple of the cluster's.
   */
  private static final int MAX_PROVISIONING_FACTOR = 2;

  private final Map<ServerId, ClusterSpace.Server> servers;
  private final Function<ServerId, String> zones;

  /** The share of its capacity that may be provisioned at a server with ample space. */
  private final double maxProvisionedRatio;

  /**
   * @param zones gives the empty name for a server whose zone isn't known
   */
  public ServerRanking(ClusterSpace space, Function<ServerId, String> zones) {
    this.servers = new HashMap<>(space.servers());
    this.zones = zones;
    this.maxProvisionedRatio =
        Math.max(
            Level.NEARLY_FULL.share(),
            MAX_PROVISIONING_FACTOR
                * (space.promisedBytes() / Math.max(1, space.capacities().getSum())));
  }

  /**
   * Orders servers for one more copy of a partition, the best first.
   *
   * @param candidates ordered so that those furthest below their share come first
   * @param staying the servers of the partition's other copies
   */
  public List<ServerId> rank(
      List<ServerId> candidates,
      CopySize copy,
      Collection<ServerId> staying,
      Comparator<ServerId> preference) {
    record Place(ServerId server, int excess, boolean sharesZone, boolean isRoomy) {}
    List<Place> places = new ArrayList<>();
    for (ServerId server : candidates) {
      int excess =
          admits(server, copy, SpaceAdmission.REBUILD)
              ? 0
              : admits(server, copy, SpaceAdmission.NEED) ? 1 : 2;
      places.add(new Place(server, excess, sharesZone(server, staying), isRoomy(server, copy)));
    }
    places.sort(
        Comparator.comparingInt(Place::excess)
            .thenComparing(Place::sharesZone)
            .thenComparing(Place::server, preference)
            .thenComparing(place -> !place.isRoomy));
    if (places.stream().noneMatch(place -> place.isRoomy && !place.sharesZone)) {
      places.stream()
          .filter(Place::sharesZone)
          .findFirst()
          .filter(Place::isRoomy)
          .ifPresent(best -> places.sort(Comparator.comparing(place -> !place.equals(best))));
    }
    return places.stream().map(Place::server).toList();
  }

  /** The same for a caller that has no preference. */
  public List<ServerId> rank(
      List<ServerId> candidates, CopySize copy, Collection<ServerId> staying) {
    return rank(candidates, copy, staying, Comparator.comparingInt(server -> 0));
  }

  /**
   * Whether a server stays under 85 % with a copy, and has space for the growth of thin volumes.
   * For example, if a cluster has provisioned 100 % of its space, a small server takes copies until
   * it has provisioned 200 % of its own.
   */
  public boolean isRoomy(ServerId id, CopySize copy) {
    ClusterSpace.Server server = servers.get(id);
    return server == null
        || (SpaceAdmission.BALANCE.hasSpace(server.fullness(), copy.bytes())
            && server.promisedBytes() + copy.fullBytes()
                <= maxProvisionedRatio * server.fullness().capacityBytes());
  }

  public boolean admits(ServerId id, CopySize copy, SpaceAdmission terms) {
    ClusterSpace.Server server = servers.get(id);
    return server == null || terms.hasSpace(server.fullness(), copy.bytes());
  }

  /**
   * Whether a copy may move for space, speed or evenness. The move must not reduce the partition's
   * number of zones, unless the copy leaves a server above 90 % for one with ample space.
   *
   * @param lacksCopies whether missing copies wait for free space: then that exception covers any
   *     server without ample space
   */
  public boolean allowsMove(
      ServerId from,
      ServerId to,
      CopySize copy,
      Collection<ServerId> staying,
      boolean lacksCopies) {
    boolean mayStay =
        lacksCopies
            ? isRoomy(from, CopySize.EMPTY)
            : admits(from, CopySize.EMPTY, SpaceAdmission.REBUILD);
    return keepsZones(from, to, staying) || (!mayStay && isRoomy(to, copy));
  }

  /** Whether a partition is in as many zones after one of its copies has changed its server. */
  public boolean keepsZones(ServerId from, ServerId to, Collection<ServerId> staying) {
    return !sharesZone(to, staying) || sharesZone(from, staying);
  }

  /** Whether one of the other servers is known to be in this server's zone. */
  public boolean sharesZone(ServerId server, Collection<ServerId> others) {
    String zone = zones.apply(server);
    return !zone.isEmpty()
        && others.stream()
            .anyMatch(other -> !other.equals(server) && zones.apply(other).equals(zone));
  }

  /** Counts a copy that is on its way to a server; a negated one is taken back. */
  public void add(ServerId id, CopySize copy) {
    servers.computeIfPresent(id, (same, server) -> server.plus(copy));
  }
}
