package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.ServerRanking;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A repartition plan under construction: the proposed server for each replica. Used by one thread.
 *
 * <p>Free space is counted conservatively. A server that gives a partition away gets the space back
 * only when the move has ended and its slots are zeroed. So that space never counts as free,
 * whatever the order of the moves.
 */
final class PlanDraft {

  /**
   * Identifies a copy by its position in the {@link ClusterFacts}; copy 0 is the preferred
   * primary's.
   */
  record Place(int volume, int partition, int copy) {}

  private final ClusterFacts cluster;
  private final PlanRequest request;
  private final List<List<Place>> places = new ArrayList<>();

  /** The proposed servers, by volume, partition and copy. */
  private final List<List<List<ServerId>>> owners = new ArrayList<>();

  /** The same assignment, indexed by volume and server. */
  private final List<Map<ServerId, Set<Place>>> held = new ArrayList<>();

  private final Map<ServerId, Long> freeSpace = new HashMap<>();

  /** The disks of one class at a server; all of its disks for the empty name. */
  private record Pool(ServerId server, String diskClass) {}

  /** The bytes that optional moves may still add to each pool, where the servers report that. */
  private final Map<Pool, Long> spare = new HashMap<>();

  private final Map<ServerId, ServerFacts> servers = new TreeMap<>();

  private final ServerRanking ranking;

  /** The share of each server that stays; the shares add up to 1. */
  private final Map<ServerId, Double> shares;

  PlanDraft(ClusterFacts cluster, PlanRequest request) {
    this.cluster = cluster;
    this.request = request;
    for (VolumeFacts volume : cluster.volumes()) {
      List<Place> copies = new ArrayList<>();
      List<List<ServerId>> holders = new ArrayList<>();
      for (PartitionFacts partition : volume.partitions()) {
        for (int copy = 0; copy < partition.replicas().size(); copy++) {
          copies.add(new Place(places.size(), holders.size(), copy));
        }
        holders.add(new ArrayList<>(partition.replicas()));
      }
      places.add(copies);
      owners.add(holders);
      held.add(new HashMap<>());
      copies.forEach(place -> held(place.volume(), owner(place)).add(place));
    }
    for (ServerFacts server : cluster.servers()) {
      servers.put(server.id(), server);
      freeSpace.put(server.id(), server.usableBytes());
      server
          .roomByClass()
          .forEach(
              (diskClass, bytes) -> {
                spare.put(new Pool(server.id(), diskClass), bytes);
                spare.merge(new Pool(server.id(), ""), bytes, Long::sum);
              });
    }
    ClusterSpace space = cluster.spaceOf(staying());
    ranking = new ServerRanking(space, this::zone);
    shares =
        space.shares(
            staying().stream().collect(Collectors.toMap(ServerFacts::id, ServerFacts::weight)));
    double sum = shares.values().stream().mapToDouble(Double::doubleValue).sum();
    shares.replaceAll((server, share) -> share / sum);
  }

  double share(ServerId server) {
    return shares.getOrDefault(server, 0.0);
  }

  /** Orders servers for a copy that has to leave its own; see {@link ServerRanking#rank}. */
  List<ServerId> rank(Place place, List<ServerId> candidates, Comparator<ServerId> preference) {
    return ranking.rank(candidates, size(place), others(place), preference);
  }

  private CopySize size(Place place) {
    return cluster.volumes().get(place.volume()).copyOf(partition(place));
  }

  /**
   * The live servers that may hold partitions afterwards, by id. Excludes servers that leave or
   * drain.
   */
  List<ServerFacts> staying() {
    return servers.values().stream()
        .filter(server -> !request.remove().contains(server.id()) && !server.isDraining())
        .toList();
  }

  int volumes() {
    return cluster.volumes().size();
  }

  /** Whether the volume's partitions may move. */
  boolean mayMove(int volume) {
    return request.volumes().isEmpty()
        || request.volumes().contains(cluster.volumes().get(volume).name());
  }

  /** All copies of all partitions of a volume. */
  List<Place> copies(int volume) {
    return places.get(volume);
  }

  PartitionFacts partition(Place place) {
    return cluster.volumes().get(place.volume()).partitions().get(place.partition());
  }

  long bytes(Place place) {
    return partition(place).usedBytes();
  }

  ServerId owner(Place place) {
    return holders(place).get(place.copy());
  }

  /** Where the copy is before the plan. */
  ServerId origin(Place place) {
    return partition(place).replicas().get(place.copy());
  }

  /**
   * Whether the partition's load follows this copy: the copy is the primary, and will be the
   * primary at its destination.
   */
  boolean leads(Place place) {
    return place.copy() == 0 && origin(place).equals(partition(place).owner());
  }

  private List<ServerId> holders(Place place) {
    return owners.get(place.volume()).get(place.partition());
  }

  /** The copies of a volume that a server would have. */
  List<Place> owned(int volume, ServerId server) {
    return List.copyOf(held(volume, server));
  }

  /** The servers that hold a volume before the plan. */
  List<ServerId> origins(int volume) {
    return copies(volume).stream().map(this::origin).distinct().toList();
  }

  private Set<Place> held(int volume, ServerId server) {
    return held.get(volume)
        .computeIfAbsent(
            server,
            id ->
                new TreeSet<>(
                    Comparator.comparingInt(Place::partition).thenComparingInt(Place::copy)));
  }

  /** The copies that a server would have and that may move. */
  List<Place> movable(ServerId server) {
    List<Place> movable = new ArrayList<>();
    for (int volume = 0; volume < volumes(); volume++) {
      if (mayMove(volume)) {
        movable.addAll(owned(volume, server));
      }
    }
    return movable;
  }

  long volumeBytes(int volume) {
    return bytesOf(copies(volume));
  }

  long bytesOf(List<Place> places) {
    return places.stream().mapToLong(this::bytes).sum();
  }

  /** The bytes that a server would hold in partitions. */
  long usedBytes(ServerId server) {
    long used = 0;
    for (int volume = 0; volume < volumes(); volume++) {
      used += bytesOf(owned(volume, server));
    }
    return used;
  }

  long freeSpace(ServerId server) {
    return freeSpace.getOrDefault(server, 0L);
  }

  /**
   * Whether the server can take the copy. A server can always keep a copy that it had from the
   * beginning.
   */
  boolean fits(Place place, ServerId server) {
    return origin(place).equals(server)
        || (isFree(place, server) && bytes(place) <= freeSpace(server));
  }

  /** Whether the server has no copy of that partition, neither before the plan nor after. */
  boolean isFree(Place place, ServerId server) {
    return !partition(place).isAt(server) && !holders(place).contains(server);
  }

  /**
   * Whether an optional move of the copy is allowed: the copy fits without purging the trash and
   * keeps its class of disk, {@link ServerRanking#allowsMove} agrees, and the copy isn't still
   * being built.
   */
  boolean suits(Place place, ServerId server) {
    return fits(place, server)
        && hasSpareSpace(place, server)
        && (hasClass(place, server) || !hasClass(place, owner(place)))
        && partition(place).surplus().isEmpty()
        && ranking.allowsMove(owner(place), server, size(place), others(place), false);
  }

  boolean hasClass(Place place, ServerId server) {
    return !cluster.volumes().get(place.volume()).withoutClass().contains(server);
  }

  /** Whether the copy would neither overflow into another class there, nor purge the trash. */
  boolean hasSpareSpace(Place place, ServerId server) {
    return origin(place).equals(server) || spareSpace(place.volume(), server) >= bytes(place);
  }

  /** The bytes of a volume that optional moves may still bring to a server. */
  long spareSpace(int volume, ServerId server) {
    return pools(volume, server)
        .mapToLong(pool -> spare.getOrDefault(pool, Long.MAX_VALUE))
        .reduce(freeSpace(server), Math::min);
  }

  private Stream<Pool> pools(int volume, ServerId server) {
    return Stream.of("", cluster.volumes().get(volume).diskClass())
        .distinct()
        .map(diskClass -> new Pool(server, diskClass));
  }

  private List<ServerId> others(Place place) {
    return holders(place).stream()
        .filter(other -> !other.equals(owner(place)) && !request.remove().contains(other))
        .toList();
  }

  private String zone(ServerId id) {
    ServerFacts server = servers.get(id);
    return server == null ? "" : server.zone();
  }

  void move(Place place, ServerId to) {
    ServerId original = origin(place);
    ServerId current = owner(place);
    if (!current.equals(original)) {
      addFreeSpace(place, current, bytes(place));
    }
    if (!to.equals(original)) {
      addFreeSpace(place, to, -bytes(place));
    }
    ranking.add(current, size(place).negated());
    ranking.add(to, size(place));
    holders(place).set(place.copy(), to);
    held(place.volume(), current).remove(place);
    held(place.volume(), to).add(place);
  }

  private void addFreeSpace(Place place, ServerId server, long bytes) {
    freeSpace.merge(server, bytes, Long::sum);
    pools(place.volume(), server)
        .forEach(pool -> spare.computeIfPresent(pool, (same, was) -> was + bytes));
  }

  /** Returns the resulting moves: volume by volume, the largest partitions last. */
  List<Move> moves() {
    List<Move> moves = new ArrayList<>();
    for (int v = 0; v < volumes(); v++) {
      VolumeFacts volume = cluster.volumes().get(v);
      for (Place place : copies(v)) {
        ServerId from = origin(place);
        if (from.equals(owner(place)) && mayMove(v)) {
          from = replacedBy(place).orElse(from);
        }
        if (!from.equals(owner(place))) {
          moves.add(
              new Move(
                  volume.name(), volume.id(), place.partition(), from, owner(place), bytes(place)));
        }
      }
    }
    moves.sort(Comparator.comparing(Move::volume).thenComparingLong(Move::bytes));
    return moves;
  }

  /**
   * A surplus copy on a leaving server needs no new place, but the plan has to wait until it is
   * dropped. So each such copy is paired with a copy that stays, as a move that is already in
   * progress.
   */
  private Optional<ServerId> replacedBy(Place staying) {
    PartitionFacts partition = partition(staying);
    long paired =
        holders(staying).stream().skip(staying.copy() + 1L).filter(partition::isAt).count();
    return partition.surplus().stream().filter(request.remove()::contains).skip(paired).findFirst();
  }

  List<ServerEffect> effects(PressureForecast before, PressureForecast after) {
    List<ServerEffect> effects = new ArrayList<>();
    for (ServerFacts server : servers.values()) {
      ServerId id = server.id();
      int hadPartitions = 0;
      long hadBytes = 0;
      int hasPartitions = 0;
      for (int v = 0; v < volumes(); v++) {
        for (PartitionFacts partition : cluster.volumes().get(v).partitions()) {
          if (partition.isAt(id)) {
            hadPartitions++;
            hadBytes += partition.usedBytes();
          }
        }
        hasPartitions += owned(v, id).size();
      }
      effects.add(
          new ServerEffect(
              id,
              hadPartitions,
              hasPartitions,
              hadBytes,
              usedBytes(id),
              server.capacityBytes(),
              before.of(id),
              after.of(id)));
    }
    return effects;
  }
}
