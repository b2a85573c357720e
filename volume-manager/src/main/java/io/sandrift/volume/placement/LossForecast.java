package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.FreeSpaceByDisk;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.ServerRanking;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Predicts what would happen if servers or a disk were lost permanently: which volumes would stop,
 * wait or stay degraded, and how much data would be copied. It simulates the rebuild of every
 * partition with the real {@link ReplicaPolicy}. Does no I/O.
 */
public final class LossForecast {

  /**
   * A lineage as it is now.
   *
   * @param bytes of each partition
   * @param onLostDisk the server of the lost disk, for each partition that has a copy on it
   */
  public record Stored(
      LineageSpec spec, PartitionMap map, List<Long> bytes, Map<Integer, ServerId> onLostDisk) {}

  /** The lineages of which some data would be nowhere. */
  public final Set<VolumeId> stopped = new HashSet<>();

  /** The lineages whose writes would wait for a rebuild. */
  public final Set<VolumeId> waiting = new HashSet<>();

  /** The lineages whose copies can't be rebuilt, for lack of space or of servers. */
  public final Set<VolumeId> unrepairable = new HashSet<>();

  /** The bytes that would be copied to each server. */
  public final Map<ServerId, Long> arriving = new HashMap<>();

  private record Arrival(ServerId server, CopySize copy) {}

  private final PlacementTopology servers;
  private final ClusterSpace space;
  private final ServerRanking ranking;
  private FreeSpaceByDisk disks;

  /**
   * @param servers after the loss
   * @param space after the loss; a server that isn't in it takes nothing
   * @param disks those that take copies after the loss; a server that isn't in it counts as one
   *     disk
   */
  public LossForecast(
      List<Stored> volumes,
      PlacementTopology servers,
      ClusterSpace space,
      Map<ServerId, List<Fullness>> disks) {
    this.disks = new FreeSpaceByDisk(disks);
    this.servers = servers.afterRemovals(space.servers().keySet());
    this.space = space;
    this.ranking = servers.ranking(space);
    // As in a real rebuild, the volumes that are quickest to rebuild go first.
    volumes.stream()
        .sorted(
            Comparator.comparingLong(
                volume -> volume.bytes.stream().mapToLong(Long::longValue).sum()))
        .forEach(this::rebuild);
  }

  /** A volume gets no new copies unless all of them fit. */
  private void rebuild(Stored volume) {
    List<PartitionState> entries = new ArrayList<>(volume.map.entries());
    List<Arrival> arrivals = new ArrayList<>();
    boolean fits = true;
    FreeSpaceByDisk before = disks.copy();
    boolean staysAtServer = fitsOnOtherDisks(volume, arrivals);
    for (int partition = 0; partition < entries.size(); partition++) {
      ServerId diskless = volume.onLostDisk.get(partition);
      List<ServerId> left =
          entries.get(partition).inSync().stream()
              .filter(server -> servers.isPresent(server) && !server.equals(diskless))
              .toList();
      if (left.isEmpty()) {
        stopped.add(volume.spec.id());
        continue;
      }
      if (left.size() < volume.spec.minInSync()) {
        waiting.add(volume.spec.id());
      }
      PartitionState entry = entries.get(partition).next(left);
      if (diskless != null) {
        entry = staysAtServer ? entry.with(diskless) : entry.resignedBy(diskless);
      }
      entries.set(partition, entry);
      fits &= rebuild(volume, partition, entries, arrivals);
    }
    if (!fits) {
      disks = before;
    }
    for (Arrival arrival : arrivals) {
      if (fits) {
        arriving.merge(arrival.server, arrival.copy.bytes(), Long::sum);
      } else {
        ranking.add(arrival.server, arrival.copy.negated());
      }
    }
    if (entries.stream().anyMatch(entry -> lacksCopies(entry, volume)) || !fits) {
      unrepairable.add(volume.spec.id());
    }
  }

  /**
   * The lost disk's server takes all of a volume's copies back, or leaves all to their primaries.
   */
  private boolean fitsOnOtherDisks(Stored volume, List<Arrival> arrivals) {
    ServerId server = volume.onLostDisk.values().stream().findAny().orElse(null);
    if (server == null) {
      return false;
    }
    List<CopySize> copies =
        volume.onLostDisk.keySet().stream()
            .filter(partition -> !volume.map.entry(partition).inSync().equals(List.of(server)))
            .map(partition -> volume.spec.copyOf(volume.bytes.get(partition)))
            .toList();
    CopySize lost = copies.stream().reduce(CopySize.EMPTY, CopySize::plus);
    FreeSpaceByDisk after = disks.copy();
    if (space.servers().containsKey(server)
        && ranking.admits(server, lost, SpaceAdmission.REBUILD)
        && copies.stream().allMatch(copy -> after.take(server, copy.bytes()))) {
      disks = after;
      arrive(new Arrival(server, new CopySize(lost.bytes(), 0)), arrivals);
      return true;
    }
    ranking.add(server, new CopySize(0, -lost.fullBytes()));
    return false;
  }

  private boolean lacksCopies(PartitionState entry, Stored volume) {
    long copies = entry.inSync().stream().filter(servers::isPresent).count();
    return copies > 0 && copies < volume.spec.replicas();
  }

  /** Returns false if servers could take a copy, but none has enough free space on one disk. */
  private boolean rebuild(
      Stored volume, int partition, List<PartitionState> entries, List<Arrival> arrivals) {
    int wanted = volume.spec.replicas();
    CopySize copy = volume.spec.copyOf(volume.bytes.get(partition));
    PartitionState entry = entries.get(partition);
    for (ServerId server : entry.replicas()) {
      if (servers.isPresent(server) && !entry.inSync().contains(server)) {
        entry = entry.with(server); // it is catching up
      }
    }
    entries.set(partition, entry);
    while (entry.inSync().size() < wanted) {
      ReplicaShares shares =
          new ReplicaShares(
              new PartitionMap(volume.map.volume(), 0, entries), wanted, servers, space);
      PartitionPlacementState situation =
          new PartitionPlacementState(
              partition, entry, wanted, Set.of(), false, List.of(), Set.of(), Set.of(), copy);
      Optional<PlacementStep.Build> build =
          ReplicaPolicy.repair(situation, servers, shares, ranking);
      if (build.isEmpty()) {
        break;
      }
      ServerId to =
          build.get().candidates().stream()
              .filter(id -> ranking.admits(id, copy, SpaceAdmission.REBUILD))
              .filter(id -> disks.fits(id, copy.bytes()))
              .findFirst()
              .orElse(null);
      if (to == null) {
        return false;
      }
      disks.take(to, copy.bytes());
      arrive(new Arrival(to, copy), arrivals);
      entry = entry.placedAt(build.get().replicas(entry, to)).with(to);
      entries.set(partition, entry);
    }
    return true;
  }

  private void arrive(Arrival arrival, List<Arrival> arrivals) {
    arrivals.add(arrival);
    ranking.add(arrival.server, arrival.copy);
  }
}
