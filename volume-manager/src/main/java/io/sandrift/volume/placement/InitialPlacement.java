package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.ServerRanking;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the servers for all replicas of a new volume. It does no I/O, and gives the same result
 * for the same volume and servers.
 *
 * <p>A volume is <i>narrow</i>: it uses six servers for each TiB or part of one, however large the
 * cluster is. So a lost server is in few maps, and a login reaches few servers. Each volume picks
 * its own servers at random by weight, which keeps the cluster even. It takes further servers only
 * to keep a partition's replicas on different servers and in different zones.
 *
 * <p>In a larger cluster its servers form groups, such as three pairs, and a partition stays within
 * one group. A lost server then has one successor in each map, and no two servers compete to change
 * that map.
 */
public final class InitialPlacement {

  static final int SERVERS_PER_TIB = 6;
  private static final int FEW_SERVERS = 2 * SERVERS_PER_TIB;
  private static final long TIB = 1L << 40;

  private final LineageSpec volume;
  private final PlacementTopology servers;
  private final ServerRanking ranking;

  /** The servers that the volume has drawn, with their weights within it. */
  private final Map<ServerId, Double> drawn;

  /** The other servers, in one order for all partitions, so that few of them are used. */
  private final List<ServerId> spares;

  /** How many copies each drawn server lacks of its share; negative if it has more. */
  private final Map<ServerId, Double> lacking = new HashMap<>();

  private InitialPlacement(
      LineageSpec volume,
      Map<ServerId, PlacementTopology.Site> sites,
      ClusterSpace space,
      boolean isNarrow) {
    this.volume = volume;
    this.servers = new PlacementTopology(sites, Set.of(), Set.of(), Set.of());
    this.ranking = servers.ranking(space);
    Map<ServerId, Double> weights = new HashMap<>();
    sites.forEach((server, site) -> weights.put(server, site.weight()));
    this.drawn = isNarrow ? draw(volume, weights) : Map.copyOf(weights);
    weights.keySet().removeAll(drawn.keySet());
    this.spares = RendezvousPlacement.byScore(volume.id(), 0, weights);
  }

  /**
   * Returns the entry of each partition. Those with several replicas are blank.
   *
   * @param copies how many each partition gets, if there are that many servers
   * @param sites the servers to choose from, at least one
   */
  public static List<PartitionState> of(
      LineageSpec volume,
      int copies,
      Map<ServerId, PlacementTopology.Site> sites,
      ClusterSpace space) {
    return new InitialPlacement(volume, sites, space, true).place(Math.min(copies, sites.size()));
  }

  /**
   * Like {@link #of}, for servers whose weights are their free bytes. The volume uses all servers
   * if they are few, since the luck of the draw would fill a small one early. It also does if a
   * drawn server has no space for its share.
   */
  public static List<PartitionState> byFreeSpace(
      LineageSpec volume,
      int copies,
      Map<ServerId, PlacementTopology.Site> sites,
      ClusterSpace space) {
    int placed = Math.min(copies, sites.size());
    if (sites.size() > FEW_SERVERS) {
      List<PartitionState> narrow = of(volume, copies, sites, space);
      if (fits(narrow, volume, sites)) {
        return narrow;
      }
    }
    return new InitialPlacement(volume, sites, space, false).place(placed);
  }

  /** Puts all primaries at one server, and stripes the other copies over the rest. */
  static List<PartitionState> at(
      ServerId home,
      LineageSpec volume,
      int copies,
      Map<ServerId, PlacementTopology.Site> sites,
      ClusterSpace space) {
    InitialPlacement placement =
        new InitialPlacement(volume, sites, space, sites.size() > FEW_SERVERS);
    int placed = Math.min(copies, sites.size());
    if (placed > 1) {
      Map<ServerId, Double> others = new HashMap<>(placement.drawn);
      others.remove(home);
      placement.share(placed - 1, others);
    }
    return placement.follow(Collections.nCopies(volume.partitions(), home), placed, Map.of());
  }

  /** Whether each server, whose weight is its free bytes, has space for its full copies. */
  static boolean fits(
      List<PartitionState> entries,
      LineageSpec volume,
      Map<ServerId, PlacementTopology.Site> sites) {
    double partitionBytes = (double) volume.sizeBytes() / volume.partitions();
    Map<ServerId, Double> bytes = new HashMap<>();
    entries.forEach(
        entry ->
            entry.replicas().forEach(server -> bytes.merge(server, partitionBytes, Double::sum)));
    return sites.entrySet().stream()
        .allMatch(site -> bytes.getOrDefault(site.getKey(), 0.0) <= site.getValue().weight());
  }

  /** How many servers a volume should use. */
  private static int width(long sizeBytes) {
    return (int) Math.min(Integer.MAX_VALUE, SERVERS_PER_TIB * (1 + (sizeBytes - 1) / TIB));
  }

  private static Map<ServerId, Double> draw(LineageSpec volume, Map<ServerId, Double> weights) {
    int width = width(volume.sizeBytes());
    if (weights.size() <= width) {
      return Map.copyOf(weights);
    }
    // A heavy server may be drawn more than once.
    Map<ServerId, Double> drawn = new HashMap<>();
    new RendezvousPlacement(weights)
        .shares(volume.id(), width)
        .forEach((server, times) -> drawn.put(server, (double) times));
    return drawn;
  }

  private List<PartitionState> place(int copies) {
    share(copies, drawn);
    return follow(
        new RendezvousPlacement(drawn).place(volume.id(), volume.partitions()),
        copies,
        groups(copies));
  }

  /** Adds the other copies to each partition's primary. */
  private List<PartitionState> follow(
      List<ServerId> primaries, int copies, Map<ServerId, List<ServerId>> groups) {
    List<List<ServerId>> partitions = new ArrayList<>();
    for (ServerId primary : primaries) {
      partitions.add(new ArrayList<>(List.of(take(primary))));
    }
    for (int copy = 1; copy < copies; copy++) {
      for (int number = 0; number < partitions.size(); number++) {
        List<ServerId> replicas = partitions.get(number);
        List<ServerId> group = groups.get(replicas.get(0));
        replicas.add(
            take(
                group == null
                    ? next(number, replicas)
                    : group.get((group.indexOf(replicas.get(0)) + copy) % copies)));
      }
    }
    return partitions.stream()
        .map(PartitionState::first)
        .map(entry -> entry.isReplicated() ? entry.blank() : entry)
        .toList();
  }

  /**
   * Shares the copies by weight. A server can't have two of a partition, so one whose share is that
   * large gets one of each, and the others share the rest.
   */
  private void share(int copies, Map<ServerId, Double> weights) {
    Map<ServerId, Double> rest = new HashMap<>(weights);
    for (int left = copies; !rest.isEmpty(); left--) {
      double sum = rest.values().stream().mapToDouble(Double::doubleValue).sum();
      Map.Entry<ServerId, Double> heaviest =
          Collections.max(rest.entrySet(), Map.Entry.comparingByValue());
      if (left == 1 || heaviest.getValue() * left <= sum) {
        double perWeight = volume.partitions() * left / sum;
        rest.forEach((server, weight) -> lacking.put(server, weight * perWeight));
        return;
      }
      lacking.put(heaviest.getKey(), Double.POSITIVE_INFINITY);
      rest.remove(heaviest.getKey());
    }
  }

  /** The group of each server; empty unless equal shares can be grouped across zones. */
  private Map<ServerId, List<ServerId>> groups(int size) {
    if (spares.isEmpty() || drawn.size() % size != 0 || Set.copyOf(drawn.values()).size() > 1) {
      return Map.of();
    }
    // Sorted by zone and dealt out in turn, the servers of a zone get into different groups.
    List<ServerId> sorted = new ArrayList<>(RendezvousPlacement.byScore(volume.id(), 0, drawn));
    sorted.sort(Comparator.comparing(servers::zone));
    int count = sorted.size() / size;
    Map<ServerId, List<ServerId>> groups = new HashMap<>();
    for (int i = 0; i < sorted.size(); i++) {
      List<ServerId> group = i < count ? new ArrayList<>() : groups.get(sorted.get(i - count));
      if (group == null || ranking.sharesZone(sorted.get(i), group)) {
        return Map.of();
      }
      group.add(sorted.get(i));
      groups.put(sorted.get(i), group);
    }
    return groups;
  }

  /** Among equals, prefers a drawn server, and the one that lacks most of its share. */
  private ServerId next(int partition, List<ServerId> replicas) {
    List<ServerId> candidates =
        new ArrayList<>(RendezvousPlacement.byScore(volume.id(), partition, drawn));
    candidates.addAll(spares);
    candidates.removeAll(replicas);
    candidates.sort(
        Comparator.comparingDouble(
            server -> -lacking.getOrDefault(server, Double.NEGATIVE_INFINITY)));
    return ranking.rank(candidates, volume.copyOf(0), replicas).get(0);
  }

  private ServerId take(ServerId server) {
    ranking.add(server, volume.copyOf(0));
    lacking.computeIfPresent(server, (same, copies) -> copies - 1);
    return server;
  }
}
