package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.repartition.PlanDraft.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Computes a repartition plan: the replica moves that add or remove servers, or that rebalance
 * capacity or load.
 *
 * <p>No plan with the same goal can move fewer bytes than these. For a leaving server: all of its
 * bytes. For a joining server: its share of each volume's bytes, less the bytes that it has
 * already. For a rebalancing by capacity: the servers' excess over their shares. A plan moves no
 * more than that for servers that join or leave. Partitions are indivisible, so a joining server
 * may get up to one partition less than its share, but never more.
 *
 * <p>A server's share is counted in partitions of each volume, so that every volume stays striped
 * over all servers. The partitions are chosen so that the bytes come to the same share. But in a
 * large cluster a volume on few servers stays <i>narrow</i>: one server takes another's whole part.
 *
 * <p>Each replica counts as a partition. No server gets two replicas of one partition.
 */
public final class PlanMaker {

  /** Up to this many servers, no volume counts as narrow. */
  private static final int SMALL_CLUSTER = 12;

  private final ClusterFacts cluster;
  private final PlanRequest request;
  private final PlanDraft draft;

  /** The bytes of narrow volumes that servers give to joining ones. */
  private final Map<ServerId, Long> givenAway = new HashMap<>();

  private long leastBytes;

  private PlanMaker(ClusterFacts cluster, PlanRequest request) {
    this.cluster = cluster;
    this.request = request;
    this.draft = new PlanDraft(cluster, request);
  }

  /**
   * Makes a plan.
   *
   * @param bytesPerSecond the rate at which the plan would run, for weighing a move's cost; 0 or
   *     less when unknown
   */
  public static PlanResult plan(ClusterFacts cluster, PlanRequest request, double bytesPerSecond) {
    return new PlanMaker(cluster, request).plan(bytesPerSecond);
  }

  private PlanResult plan(double bytesPerSecond) {
    Optional<String> refusal = check().or(this::removeServers);
    if (refusal.isPresent()) {
      return new PlanResult.Refused(refusal.get());
    }
    for (ServerId server : request.add().stream().sorted().toList()) {
      addServer(server);
    }
    RebalanceGoals goals =
        new RebalanceGoals(draft, PressureForecast.after(cluster, draft), bytesPerSecond);
    switch (request.rebalance()) {
      case CAPACITY -> leastBytes += goals.evenSpace();
      case LOAD -> goals.evenLoad();
      case NONE -> {}
    }
    List<Move> moves = draft.moves();
    long bytes = moves.stream().mapToLong(Move::bytes).sum();
    if (request.rebalance() == Rebalance.LOAD && request.add().isEmpty()) {
      // The fewest bytes that reach a given pressure can't be known without trying all
      // plans.
      leastBytes = bytes;
    }
    return new PlanResult.Planned(
        new Plan(
            request.toString(),
            moves,
            leastBytes,
            draft.effects(new PressureForecast(cluster), PressureForecast.after(cluster, draft))));
  }

  private Optional<String> check() {
    for (ServerId server : request.add()) {
      if (cluster.server(server).isEmpty()) {
        return Optional.of(
            "server '" + server + "' is not alive; start it, then repeat" + alternatives());
      }
      if (cluster.server(server).get().isDraining()) {
        return Optional.of(drains(server));
      }
    }
    for (ServerId server : request.remove()) {
      if (cluster.server(server).isEmpty() && isIrreplaceable(server)) {
        return Optional.of(
            "server '"
                + server
                + "' is not alive, and its partitions can't be copied from anywhere else; start it"
                + " again, then repeat; if its data directory is lost for good, start it anew with"
                + " store.replaces");
      }
      if (cluster.server(server).isEmpty() && !isKnown(server)) {
        return Optional.of("there is no server '" + server + "'" + alternatives());
      }
    }
    for (VolumeName volume : request.volumes()) {
      if (cluster.volumes().stream().noneMatch(known -> known.name().equals(volume))) {
        return Optional.of("there is no volume '" + volume + "'");
      }
    }
    if (draft.staying().isEmpty()) {
      return Optional.of(
          "no server would be left to take the partitions, as none may that is being drained; start"
              + " another one first");
    }
    return Optional.empty();
  }

  /** Explains why nothing moves to a server that is being emptied. */
  public static String drains(ServerId server) {
    return "server '"
        + server
        + "' is being drained, so that nothing moves there; 'sandrift server undrain "
        + server
        + "' lets it take partitions again";
  }

  private String alternatives() {
    return cluster.servers().isEmpty()
        ? ""
        : cluster.servers().stream()
            .map(server -> server.id().value())
            .sorted()
            .collect(Collectors.joining(", ", " (alive: ", ")"));
  }

  /** Whether the server holds partitions of any volume, even of a volume outside the plan. */
  private boolean isKnown(ServerId server) {
    return cluster.volumes().stream()
        .flatMap(volume -> volume.partitions().stream())
        .anyMatch(partition -> partition.isAt(server));
  }

  /** Whether a server has copies that no live primary could rebuild. */
  private boolean isIrreplaceable(ServerId server) {
    return IntStream.range(0, draft.volumes())
        .filter(draft::mayMove)
        .mapToObj(cluster.volumes()::get)
        .flatMap(volume -> volume.partitions().stream())
        .anyMatch(
            partition -> partition.isAt(server) && cluster.server(partition.owner()).isEmpty());
  }

  // ---- Servers that leave.

  private Optional<String> removeServers() {
    List<Place> displaced = new ArrayList<>();
    for (ServerId server : request.remove()) {
      displaced.addAll(draft.movable(server));
    }
    // The largest first, as they are the hardest to place.
    displaced.sort(
        Comparator.comparingLong(draft::bytes)
            .reversed()
            .thenComparingInt(Place::volume)
            .thenComparingInt(Place::partition)
            .thenComparingInt(Place::copy));
    long bytes = draft.bytesOf(displaced);
    List<ServerFacts> before = draft.staying();
    record Part(int volume, ServerId server) {}
    Map<Part, ServerId> successors = new HashMap<>();
    List<Place> stuck = new ArrayList<>();
    for (Place place : displaced) {
      Part part = new Part(place.volume(), draft.owner(place));
      if (before.stream().noneMatch(server -> draft.isFree(place, server.id()))) {
        return Optional.of(tooFewServers(place, before.size()));
      }
      Map<ServerId, Double> wants = new HashMap<>();
      before.stream()
          .filter(server -> draft.fits(place, server.id()))
          .forEach(server -> wants.put(server.id(), missingShare(place.volume(), server)));
      if (wants.isEmpty()) {
        stuck.add(place);
        continue;
      }
      List<ServerId> byShare = new ArrayList<>(wants.keySet());
      byShare.sort(
          Comparator.<ServerId, Boolean>comparing(id -> !id.equals(successors.get(part)))
              .thenComparingDouble(id -> -wants.getOrDefault(id, 0.0))
              .thenComparingLong(id -> -draft.freeSpace(id))
              .thenComparing(Comparator.naturalOrder()));
      Comparator<ServerId> byClass =
          Comparator.<ServerId, Boolean>comparing(id -> !draft.hasClass(place, id))
              .thenComparing(id -> !draft.hasSpareSpace(place, id));
      ServerId best = draft.rank(place, byShare, byClass).get(0);
      draft.move(place, best);
      if (isNarrow(place.volume())) {
        successors.putIfAbsent(part, best);
      }
    }
    if (!stuck.isEmpty()) {
      return Optional.of(noSpaceMessage(bytes, stuck, before));
    }
    leastBytes += bytes;
    return Optional.empty();
  }

  private boolean isNarrow(int volume) {
    int servers = cluster.servers().size();
    return servers > SMALL_CLUSTER && 2 * draft.origins(volume).size() < servers;
  }

  /** How many of the volume's partitions a server lacks to reach its share. */
  private double missingShare(int volume, ServerFacts server) {
    return draft.share(server.id()) * draft.copies(volume).size()
        - draft.owned(volume, server.id()).size();
  }

  private String tooFewServers(Place stuck, int left) {
    VolumeName volume = cluster.volumes().get(stuck.volume()).name();
    int replicas = draft.partition(stuck).replicas().size();
    if (replicas <= left) {
      return "copies of volume '" + volume + "' are being moved or dropped; repeat after that";
    }
    return "volume '"
        + volume
        + "' has "
        + replicas
        + " copies, each on a server of its own, and only "
        + (left == 1 ? "1 server" : left + " servers")
        + " would be left; add a server, or keep fewer: 'sandrift volume replicas "
        + volume
        + " "
        + left
        + "'";
  }

  private String noSpaceMessage(long bytes, List<Place> all, List<ServerFacts> servers) {
    Place stuck = all.get(0);
    return "the plan doesn't fit: "
        + new ByteSize(bytes)
        + " have to find a place, and "
        + servers.stream()
            .map(
                server ->
                    server.id()
                        + " has room for "
                        + new ByteSize(server.usableBytes())
                        + " of "
                        + new ByteSize(server.capacityBytes()))
            .collect(Collectors.joining(", "))
        + "; none could take partition "
        + stuck.partition()
        + " of volume '"
        + cluster.volumes().get(stuck.volume()).name()
        + "' ("
        + new ByteSize(draft.bytes(stuck))
        + ") any more. Room is missing for "
        + new ByteSize(draft.bytesOf(all))
        + " of copies. Add a server, or delete something";
  }

  // ---- Servers that join.

  private void addServer(ServerId id) {
    double share = draft.share(id);
    double least = 0;
    long moved = 0;
    double carried = 0;
    for (int volume = 0; volume < draft.volumes(); volume++) {
      if (!draft.mayMove(volume) || cluster.volumes().get(volume).withoutClass().contains(id)) {
        continue;
      }
      List<Place> has = draft.owned(volume, id);
      least += Math.max(0, share * draft.volumeBytes(volume) - draft.bytesOf(has));
      // Shares smaller than a partition add up over the volumes.
      double lacking = share * draft.copies(volume).size() - has.size();
      carried += lacking;
      long wanted = (long) Math.min(Math.floor(carried + 1e-9), Math.ceil(lacking));
      if (isNarrow(volume)) {
        wanted = 0;
        List<Place> part = has.isEmpty() ? wholePart(volume, id) : List.of();
        long bytes = draft.bytesOf(part);
        if (part.size() <= carried + 1e-9
            && bytes <= least - moved
            && bytes <= draft.spareSpace(volume, id)) {
          for (Place place : part) {
            givenAway.merge(draft.owner(place), draft.bytes(place), Long::sum);
            draft.move(place, id);
          }
          moved += bytes;
          carried -= part.size();
        }
      }
      for (; wanted > 0; wanted--) {
        double ideal = (least - moved) / wanted;
        Optional<Place> taken = take(volume, id, ideal, least - moved);
        if (taken.isEmpty()) {
          break;
        }
        draft.move(taken.get(), id);
        moved += draft.bytes(taken.get());
        carried--;
      }
      carried = Math.max(-draft.copies(volume).size(), carried);
    }
    leastBytes += (long) Math.ceil(least);
  }

  /** The copies of a narrow volume at its fullest server, among those whose copies may all move. */
  private List<Place> wholePart(int volume, ServerId to) {
    return draft.origins(volume).stream()
        .filter(server -> !request.add().contains(server))
        .sorted(Comparator.comparingLong(this::freeSpaceAfterPlan))
        .map(server -> draft.owned(volume, server))
        .filter(part -> !part.isEmpty() && part.stream().allMatch(place -> draft.suits(place, to)))
        .findFirst()
        .orElse(List.of());
  }

  private long freeSpaceAfterPlan(ServerId server) {
    return draft.freeSpace(server) + givenAway.getOrDefault(server, 0L);
  }

  /**
   * Picks a partition for a joining server. It comes from the server that has most of the volume
   * for its share, and is the partition whose size is nearest to {@code ideal}.
   */
  private Optional<Place> take(int volume, ServerId to, double ideal, double most) {
    List<ServerFacts> donors =
        draft.staying().stream()
            .filter(server -> !request.add().contains(server.id()))
            .filter(server -> missingShare(volume, server) < 0)
            .sorted(Comparator.comparingDouble(server -> missingShare(volume, server)))
            .toList();
    boolean lacksLeads = lacksLeads(volume, to);
    for (ServerFacts donor : donors) {
      Optional<Place> nearest =
          draft.owned(volume, donor.id()).stream()
              .filter(place -> draft.bytes(place) <= most + 0.5 && draft.suits(place, to))
              .min(
                  Comparator.<Place>comparingDouble(place -> Math.abs(draft.bytes(place) - ideal))
                      .thenComparing(place -> (place.copy() == 0) != lacksLeads)
                      .thenComparingInt(Place::partition));
      if (nearest.isPresent()) {
        return nearest;
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a server would be the primary for no more of its copies of a volume than the average
   * server.
   */
  private boolean lacksLeads(int volume, ServerId server) {
    List<Place> owned = draft.owned(volume, server);
    long leads = owned.stream().filter(place -> place.copy() == 0).count();
    long partitions = cluster.volumes().get(volume).partitions().size();
    return leads * draft.copies(volume).size() <= owned.size() * partitions;
  }
}
