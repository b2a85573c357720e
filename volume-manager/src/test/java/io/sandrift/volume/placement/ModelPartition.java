package io.sandrift.volume.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.ClusterSpace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A simulated partition whose primary carries out each step that {@link ReplicaPolicy} decides.
 * Servers and zones are named by letters.
 */
final class ModelPartition {

  static final VolumeId VOLUME = new VolumeId(new UUID(1, 2));

  final Map<ServerId, PlacementTopology.Site> sites = new TreeMap<>();
  final Set<ServerId> away = new HashSet<>();
  final Set<ServerId> draining = new HashSet<>();
  final Set<ServerId> removed = new HashSet<>();
  final Set<ServerId> overdue = new HashSet<>();
  List<Move> moves = List.of();
  PartitionState entry;
  int wanted;
  boolean isSteady = true;

  /**
   * @param zones the zone of each server, from server a on
   */
  ModelPartition(String zones, int wanted, String replicas, String inSync) {
    for (int i = 0; i < zones.length(); i++) {
      sites.put(id('a' + i), new PlacementTopology.Site(zones.substring(i, i + 1), 1));
    }
    this.wanted = wanted;
    this.entry = new PartitionState(1, ids(replicas), ids(inSync));
  }

  static ServerId id(int letter) {
    return new ServerId(Character.toString(letter));
  }

  static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(ModelPartition::id).toList();
  }

  void plan(ServerId from, ServerId to) {
    moves = List.of(new Move(new VolumeName("v"), VOLUME, 0, from, to, 1));
  }

  PlacementTopology servers() {
    Map<ServerId, PlacementTopology.Site> present = new HashMap<>(sites);
    present.keySet().removeAll(away);
    return new PlacementTopology(present, away, draining, removed);
  }

  /** Takes one step; false if there is none. */
  boolean step() {
    PlacementStep step =
        ReplicaPolicy.next(
            new PartitionPlacementState(0, entry, wanted, overdue, isSteady, moves),
            servers(),
            new ReplicaShares(
                new PartitionMap(VOLUME, 0, List.of(entry)),
                wanted,
                servers(),
                ClusterSpace.UNKNOWN),
            servers().ranking(ClusterSpace.UNKNOWN));
    if (step instanceof PlacementStep.HandOver handOver) {
      assertThat(entry.inSync()).contains(handOver.to());
      entry =
          entry.next(
              Stream.concat(Stream.of(handOver.to()), entry.inSync().stream()).distinct().toList());
    } else if (step instanceof PlacementStep.Arrange arrange) {
      assertThat(arrange.replicas()).contains(entry.primary()).isSubsetOf(entry.replicas());
      entry = entry.placedAt(arrange.replicas());
    } else if (step instanceof PlacementStep.Build build) {
      assertThat(build.candidates()).noneMatch(away::contains);
      if (build.cause() != PlacementStep.Cause.PLAN) {
        assertThat(build.candidates()).noneMatch(draining::contains);
      }
      overdue.remove(build.candidates().get(0));
      entry = entry.placedAt(build.replicas(entry, build.candidates().get(0)));
    } else {
      return false;
    }
    return true;
  }

  /** Lets one replica into the set; false if none can. */
  boolean join() {
    for (ServerId server : entry.replicas()) {
      if (!entry.inSync().contains(server) && !away.contains(server) && !overdue.contains(server)) {
        entry = entry.with(server);
        return true;
      }
    }
    return false;
  }

  /** Runs until nothing is left to do; returns each intermediate state as "replicas/set". */
  List<String> settle() {
    List<String> states = new ArrayList<>();
    while (step() || join()) {
      states.add(letters(entry.replicas()) + "/" + letters(entry.inSync()));
      assertThat(states).hasSizeLessThan(40);
    }
    return states;
  }

  private static String letters(List<ServerId> servers) {
    return servers.stream().map(ServerId::value).collect(Collectors.joining());
  }
}
