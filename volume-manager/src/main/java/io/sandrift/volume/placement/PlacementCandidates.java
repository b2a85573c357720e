package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.ServerRanking;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The servers on which a new volume may be placed, with their weights and free space; there is at
 * least one. It narrows them down, and places the volume's partitions on them. Does no I/O.
 *
 * @param areFreeBytes false if the weights are the servers' settings
 */
public record PlacementCandidates(
    Map<ServerId, Double> weights,
    boolean areFreeBytes,
    Set<ServerId> slow,
    FreeSpaceByClass space,
    ClusterSpace servers) {

  /** A thin volume that fits nowhere uses nearly full servers only if this much more of it fits. */
  private static final double MIN_GAIN = 1.25;

  /**
   * Weighs servers by their free space, unless an administrator has set weights, or the servers are
   * of one size and have no added disks.
   */
  public static PlacementCandidates of(
      Map<ServerId, Double> weights,
      boolean haveAddedDisks,
      Set<ServerId> slow,
      FreeSpaceByClass classes,
      ClusterSpace servers) {
    Map<ServerId, Double> free = new HashMap<>();
    servers
        .servers()
        .forEach((id, server) -> free.put(id, (double) Math.max(1, server.fullness().freeBytes())));
    free.keySet().retainAll(weights.keySet());
    if (ClusterSpace.areSet(weights) || free.isEmpty() || (servers.isEven() && !haveAddedDisks)) {
      return new PlacementCandidates(weights, false, slow, classes, servers);
    }
    double mean = free.values().stream().mapToDouble(Double::doubleValue).sum() / free.size();
    weights.keySet().forEach(id -> free.putIfAbsent(id, mean));
    return new PlacementCandidates(free, true, slow, classes, servers);
  }

  /**
   * Leaves out nearly full servers, unless that would cost a copy. Leaves out slow ones, and those
   * without the volume's class of disk, unless that would cost a zone too, or the others lack free
   * space. Servers above 85 % take their share after all if the volume doesn't fit otherwise.
   */
  public List<PartitionState> place(LineageSpec volume, int copies, Map<ServerId, String> zones) {
    Predicate<Set<ServerId>> areEnough =
        some ->
            some.size() >= Math.min(copies, weights.size())
                && domains(some, zones) >= Math.min(copies, domains(weights.keySet(), zones));
    Map<ServerId, Double> chosen = new HashMap<>(weights);
    Optional<String> diskClass = space.choose(volume, areEnough);
    diskClass
        .map(space::freeIn)
        .ifPresent(
            inClass -> {
              chosen.keySet().retainAll(inClass.keySet());
              if (areFreeBytes) {
                inClass.forEach((server, bytes) -> chosen.replace(server, (double) bytes));
              }
            });
    Set<ServerId> fast = new HashSet<>(chosen.keySet());
    if (fast.removeAll(slow)
        && areEnough.test(fast)
        && hasFreeSpace(fast, chosen, (double) volume.sizeBytes() * copies)) {
      chosen.keySet().retainAll(fast);
    }
    ServerRanking ranking = new ServerRanking(servers, server -> "");
    Set<ServerId> withFreeSpace = new HashSet<>(chosen.keySet());
    withFreeSpace.removeIf(
        server -> !ranking.admits(server, CopySize.EMPTY, SpaceAdmission.REBUILD));
    Map<ServerId, Double> free = new HashMap<>();
    chosen.keySet().forEach(server -> free.put(server, freeBytes(server)));
    if (withFreeSpace.size() >= copies) {
      chosen.keySet().retainAll(withFreeSpace);
    }
    List<PartitionState> usual = placeAmong(chosen, volume, copies, zones, diskClass);
    if (free.keySet().stream()
            .allMatch(id -> ranking.admits(id, CopySize.EMPTY, SpaceAdmission.BALANCE))
        || diskClass.isPresent()
        || !servers.servers().keySet().containsAll(free.keySet())
        || writableShare(usual, volume) >= 1) {
      return usual;
    }
    // Without the servers' fullness, which would send all further copies to the emptier ones.
    List<PartitionState> wide =
        InitialPlacement.byFreeSpace(volume, copies, sites(free, zones), ClusterSpace.UNKNOWN);
    double wanted = Math.min(1, MIN_GAIN * writableShare(usual, volume));
    return writableShare(wide, volume) >= wanted ? wide : usual;
  }

  /** How much of a volume can be written until one of its servers is full; 1 is all. */
  private double writableShare(List<PartitionState> entries, LineageSpec volume) {
    double partitionBytes = (double) volume.sizeBytes() / volume.partitions();
    Map<ServerId, Double> bytes = new HashMap<>();
    entries.forEach(
        entry -> entry.replicas().forEach(id -> bytes.merge(id, partitionBytes, Double::sum)));
    return bytes.entrySet().stream()
        .mapToDouble(its -> freeBytes(its.getKey()) / its.getValue())
        .min()
        .orElse(1);
  }

  /** At least 1, since it serves as a weight. */
  private double freeBytes(ServerId id) {
    ClusterSpace.Server server = servers.servers().get(id);
    return server == null ? 1 : Math.max(1, server.fullness().freeBytes());
  }

  private static Map<ServerId, PlacementTopology.Site> sites(
      Map<ServerId, Double> weights, Map<ServerId, String> zones) {
    Map<ServerId, PlacementTopology.Site> sites = new HashMap<>();
    weights.forEach(
        (server, weight) ->
            sites.put(server, new PlacementTopology.Site(zones.getOrDefault(server, ""), weight)));
    return sites;
  }

  private List<PartitionState> placeAmong(
      Map<ServerId, Double> chosen,
      LineageSpec volume,
      int copies,
      Map<ServerId, String> zones,
      Optional<String> diskClass) {
    ClusterSpace expected = servers.expecting(volume.sizeBytes() * copies);
    Map<ServerId, PlacementTopology.Site> sites = sites(chosen, zones);
    Optional<ServerId> home =
        orOnlyClass(diskClass).flatMap(its -> homeServer(volume, its, chosen));
    if (home.isPresent()) {
      List<PartitionState> local = InitialPlacement.at(home.get(), volume, copies, sites, expected);
      if (!areFreeBytes || InitialPlacement.fits(local, volume, sites)) {
        return local;
      }
    }
    return areFreeBytes
        ? InitialPlacement.byFreeSpace(volume, copies, sites, expected)
        : InitialPlacement.of(volume, copies, sites, expected);
  }

  /** Whether an empty volume may get its home at a server. */
  public boolean mayBeHome(ServerId server, LineageSpec volume) {
    boolean areEqual = areFreeBytes || Set.copyOf(weights.values()).size() == 1;
    return (volume.locality() == Locality.LOCAL || (volume.locality() == Locality.AUTO && areEqual))
        && weights.containsKey(server)
        && orOnlyClass(
                space.choose(
                    volume, some -> some.size() >= Math.min(volume.replicas(), weights.size())))
            .filter(its -> canHold(server, volume, its))
            .isPresent();
  }

  private Optional<String> orOnlyClass(Optional<String> chosen) {
    return chosen.or(
        () -> space.classes().stream().findFirst().filter(only -> space.classes().size() == 1));
  }

  /** Hard disks gain more from striping than from a saved hop. */
  private boolean canHold(ServerId home, LineageSpec volume, String diskClass) {
    ClusterSpace.Server known = servers.servers().get(home);
    return !diskClass.equals(DiskClass.HDD)
        && !slow.contains(home)
        && (known == null
            || known.fullness().usedBytes()
                <= HomeServer.MAX_FILL * known.fullness().capacityBytes())
        && HomeServer.hasFreeSpace(
            space.freeIn(diskClass).getOrDefault(home, 0L), volume.sizeBytes());
  }

  /** Draws by weight among the servers that have enough free space. */
  private Optional<ServerId> homeServer(
      LineageSpec volume, String diskClass, Map<ServerId, Double> chosen) {
    if (volume.locality() != Locality.LOCAL) {
      return Optional.empty();
    }

    return RendezvousPlacement.byScore(volume.id(), 0, chosen).stream()
        .filter(server -> canHold(server, volume, diskClass))
        .findFirst();
  }

  private boolean hasFreeSpace(Set<ServerId> servers, Map<ServerId, Double> free, double bytes) {
    return !areFreeBytes
        || servers.stream().mapToDouble(server -> free.getOrDefault(server, 0.0)).sum() >= bytes;
  }

  /** A server without a zone is a failure domain of its own. */
  private static long domains(Set<ServerId> servers, Map<ServerId, String> zones) {
    List<String> named =
        servers.stream()
            .map(server -> zones.getOrDefault(server, ""))
            .filter(zone -> !zone.isEmpty())
            .toList();
    return named.stream().distinct().count() + servers.size() - named.size();
  }
}
