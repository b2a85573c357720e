package io.sandrift.server.hosting.idle;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.reconcile.ReconcileInputs;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.Fullness;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class PlacementNeedsTest {

  private static final VolumeId VOLUME = VolumeId.random();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
    # case,                           replicas, set, wanted, present, overdue, draining, needs work
    all in sync,                      ab,  ab, 2, abc, '', '', false
    a copy is to be added,            a,   a,  2, abc, '', '', true
    a copy is to be dropped,          ab,  ab, 1, abc, '', '', true
    a server restarts,                ab,  ab, 2, bc,  '', '', false
    a server is overdue,              ab,  ab, 2, bc,  a,  '', true
    no server could take its copy,    ab,  ab, 2, b,   a,  '', false
    a stale copy is back,             ab,  b,  2, abc, '', '', true
    only the stale copy is back,      ab,  b,  2, ac,  b,  '', false
    the primary is drained,           ab,  ab, 2, abc, '', a,  false
    a drained primary lacks a copy,   ab,  ab, 3, abc, '', a,  true
    the lead has not returned,        ab,  ba, 2, abc, '', '', false
    """)
  void aVolumeIsOpenedOnlyIfSomethingCanBeDone(
      String name,
      String replicas,
      String set,
      int wanted,
      String present,
      String overdue,
      String draining,
      boolean needsWork) {
    ReconcileInputs outlook =
        new ReconcileInputs(
            servers(present, draining), Set.copyOf(ids(overdue)), Map.of(), ClusterSpace.UNKNOWN);

    assertThat(
            new PlacementNeeds(outlook)
                .needsWork(map(replicas, set), wanted, () -> p -> CopySize.EMPTY))
        .isEqualTo(needsWork);
  }

  @Test
  void aPlanOpensAVolumeUntilItsMoveIsMade() {
    Move move = new Move(new VolumeName("db"), VOLUME, 0, new ServerId("a"), new ServerId("b"), 0);
    PlacementNeeds needs =
        new PlacementNeeds(
            new ReconcileInputs(
                servers("abc", ""), Set.of(), Map.of(VOLUME, List.of(move)), ClusterSpace.UNKNOWN));

    assertThat(needs.needsWork(map("a", "a"), 1, () -> p -> CopySize.EMPTY)).isTrue();
    assertThat(needs.needsWork(map("b", "b"), 1, () -> p -> CopySize.EMPTY)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"50,true", "51,false"})
  void aVolumeIsOpenedForAnotherZoneOnlyIfItsCopyFitsThere(long bytes, boolean needsWork) {
    Map<ServerId, PlacementTopology.Site> sites = new HashMap<>();
    ids("ab").forEach(id -> sites.put(id, new PlacementTopology.Site("old", 1)));
    ServerId c = ids("c").get(0);
    sites.put(c, new PlacementTopology.Site("new", 1));
    ClusterSpace space =
        ClusterSpace.UNKNOWN.with(c, new ClusterSpace.Server(new Fullness(1000, 800), 0));
    PlacementNeeds needs =
        new PlacementNeeds(
            new ReconcileInputs(
                new PlacementTopology(sites, Set.of(), Set.of(), Set.of()),
                Set.of(),
                Map.of(),
                space));

    assertThat(needs.needsWork(map("ab", "ab"), 2, () -> p -> new CopySize(bytes, 0)))
        .isEqualTo(needsWork);
  }

  private static PlacementTopology servers(String present, String draining) {
    Set<ServerId> away = new HashSet<>(ids("abc"));
    ids(present).forEach(away::remove);
    return new PlacementTopology(
        ids(present).stream()
            .collect(Collectors.toMap(id -> id, id -> new PlacementTopology.Site("", 1))),
        away,
        Set.copyOf(ids(draining)),
        Set.of());
  }

  static PackedMap map(String replicas, String set) {
    return PackedMap.of(
        new PartitionMap(VOLUME, 0, List.of(new PartitionState(5, ids(replicas), ids(set)))));
  }

  static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(Character::toString).map(ServerId::new).toList();
  }
}
