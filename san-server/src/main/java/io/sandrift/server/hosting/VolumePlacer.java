package io.sandrift.server.hosting;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.RestoreChecks;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PlacementCandidates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;

/**
 * Chooses the servers for a new volume's partitions, and writes its first partition map. It also
 * reassigns blank (never opened) partitions whose servers are down. Safe for all threads; blocks on
 * ZooKeeper and on other servers.
 */
public final class VolumePlacer {

  private final PartitionMaps maps;
  private final Supplier<List<Member>> members;
  private final Supplier<PlacementCandidates> candidates;
  private final RestoreChecks checks;

  /**
   * @param members the servers that are registered now
   */
  public VolumePlacer(
      CuratorFramework zookeeper,
      Supplier<List<Member>> members,
      Supplier<PlacementCandidates> candidates,
      RestoreChecks checks) {
    this.maps = new PartitionMaps(zookeeper);
    this.members = members;
    this.candidates = candidates;
    this.checks = checks;
  }

  /** Returns a lineage's current map; places its partitions if nobody has yet. */
  PartitionMap place(LineageSpec volume) {
    return maps.findOrPlace(volume, () -> entries(volume));
  }

  /**
   * Like {@link #place}, but first places the blank (never opened) partitions again if one of their
   * servers is down. That copies nothing, and the first write reaches all its replicas.
   */
  public PartitionMap placeOnPresentServers(LineageSpec volume) {
    PartitionMap map = place(volume);
    Set<ServerId> present = members.get().stream().map(Member::id).collect(Collectors.toSet());
    if (map.entries().stream()
        .noneMatch(entry -> entry.isBlank() && !present.containsAll(entry.replicas()))) {
      return map;
    }
    List<PartitionState> entries = withBlankOnesReassigned(map, entries(volume));
    // After a restore of ZooKeeper, only the absent server may know that they aren't blank.
    if (entries.equals(map.entries())
        || !checks.beforeFreeing(map).handle((done, failure) -> failure == null).join()) {
      return map;
    }
    return maps.replace(volume.key(), new PartitionMap(map.volume(), map.version(), entries))
        .orElseGet(() -> place(volume));
  }

  /** See {@link PlacementCandidates#mayBeHome}. */
  public synchronized boolean mayBeHome(ServerId server, LineageSpec volume) {
    return candidates.get().mayBeHome(server, volume);
  }

  /** A partition keeps its place if the new one has fewer copies. */
  private static List<PartitionState> withBlankOnesReassigned(
      PartitionMap map, List<PartitionState> anew) {
    List<PartitionState> entries = new ArrayList<>(map.entries());
    for (int partition = 0; partition < entries.size(); partition++) {
      PartitionState entry = entries.get(partition);
      List<ServerId> servers = anew.get(partition).replicas();
      if (entry.isBlank()
          && servers.size() >= entry.replicas().size()
          && !servers.equals(entry.replicas())) {
        entries.set(partition, new PartitionState(entry.epoch() + 1, servers, servers).blank());
      }
    }
    return entries;
  }

  private synchronized List<PartitionState> entries(LineageSpec volume) {
    Map<ServerId, String> zones = new HashMap<>();
    members.get().forEach(member -> zones.put(member.id(), member.zone()));
    return candidates.get().place(volume, volume.replicas(), zones);
  }
}
