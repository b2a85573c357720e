package io.sandrift.volume.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class InitialPlacementTest {
  private static final long TIB = 1L << 40;

  @Test
  void allCopiesAreBlankInSyncAndEvenlySpread() {
    List<PartitionState> entries =
        InitialPlacement.of(volume(1, TIB), 2, equal(3), ClusterSpace.UNKNOWN);

    assertThat(entries).allMatch(entry -> entry.isBlank() && entry.inSync().size() == 2);
    assertThat(copies(entries).values()).allMatch(count -> count >= 42 && count <= 44);
  }

  @Test
  void aSingleServerGetsSingleCopiesThatAreNotBlank() {
    assertThat(InitialPlacement.of(volume(1, TIB), 3, equal(1), ClusterSpace.UNKNOWN))
        .containsOnly(PartitionState.first(List.of(server(0))));
  }

  @Test
  void aVolumeUsesSixServersForEachTib() {
    assertThat(copies(InitialPlacement.of(volume(1, TIB), 3, equal(100), ClusterSpace.UNKNOWN)))
        .hasSize(6);
    assertThat(
            copies(
                InitialPlacement.of(
                    volume(1, TIB + (1 << 20)), 2, equal(100), ClusterSpace.UNKNOWN)))
        .hasSize(12);
  }

  @Test
  void aVolumeUsesAllServersOnlyIfSixLackTheSpace() {
    Map<ServerId, PlacementTopology.Site> sites =
        sites(16, i -> new PlacementTopology.Site("", TIB / 4));

    assertThat(
            copies(
                InitialPlacement.byFreeSpace(volume(1, TIB / 2), 2, sites, ClusterSpace.UNKNOWN)))
        .hasSize(6);
    assertThat(copies(InitialPlacement.byFreeSpace(volume(1, TIB), 2, sites, ClusterSpace.UNKNOWN)))
        .hasSize(16);
  }

  @Test
  void copiesAreInDifferentZonesEvenIfOneZoneHasNearlyAllServers() {
    Map<ServerId, PlacementTopology.Site> sites =
        sites(30, i -> new PlacementTopology.Site(i < 2 ? "x" : "y", 1));
    for (int seed = 0; seed < 50; seed++) {
      List<PartitionState> entries =
          InitialPlacement.of(volume(seed, TIB), 2, sites, ClusterSpace.UNKNOWN);

      assertThat(entries)
          .allMatch(
              entry ->
                  !sites.get(entry.replicas().get(0)).equals(sites.get(entry.replicas().get(1))));
      assertThat(copies(entries)).hasSizeLessThanOrEqualTo(7);
    }
  }

  @Test
  void inALargeClusterEachServerHasOnePartnerInAnotherZone() {
    Map<ServerId, PlacementTopology.Site> sites =
        sites(100, i -> new PlacementTopology.Site("rack-" + i % 10, 1));
    for (int seed = 0; seed < 20; seed++) {
      List<PartitionState> entries =
          InitialPlacement.of(volume(seed, TIB), 2, sites, ClusterSpace.UNKNOWN);

      assertThat(entries.stream().map(entry -> Set.copyOf(entry.replicas())).distinct())
          .hasSize(3)
          .allMatch(pair -> pair.stream().map(sites::get).distinct().count() == 2);
    }
  }

  @Test
  void aRebuildKeepsAVolumeNarrow() {
    Map<ServerId, PlacementTopology.Site> sites = equal(100);
    LineageSpec volume = volume(1, TIB);
    PartitionMap map =
        new PartitionMap(
            volume.id(), 0, InitialPlacement.of(volume, 2, sites, ClusterSpace.UNKNOWN));
    ServerId lost = map.entry(0).primary();
    sites.remove(lost);
    ReplicaShares shares =
        new ReplicaShares(
            map,
            2,
            new PlacementTopology(sites, Set.of(lost), Set.of(), Set.of()),
            ClusterSpace.UNKNOWN);

    Set<ServerId> chosen = new HashSet<>();
    for (int partition = 0; partition < map.size(); partition++) {
      chosen.add(shares.order(partition).get(0));
    }

    chosen.removeAll(map.servers());
    assertThat(chosen).hasSize(1);
    assertThat(shares.order(0)).hasSize(99);
  }

  @Test
  @Tag("long")
  void manyVolumesFillServersByWeight() {
    Map<ServerId, PlacementTopology.Site> sites =
        sites(20, i -> new PlacementTopology.Site("", i < 10 ? 1 : 3));
    Map<ServerId, Integer> all = new HashMap<>();
    for (int seed = 0; seed < 2000; seed++) {
      copies(InitialPlacement.of(volume(seed, TIB), 2, sites, ClusterSpace.UNKNOWN))
          .forEach((server, count) -> all.merge(server, count, Integer::sum));
    }

    sites.forEach(
        (server, site) ->
            assertThat((double) all.get(server))
                .isCloseTo(2000 * 128 * site.weight() / 40, withinPercentage(20)));
  }

  private static LineageSpec volume(int seed, long sizeBytes) {
    VolumeSpec spec = VolumeSpec.striped(new VolumeName("db"), sizeBytes, 1 << 20, 64);
    return LineageSpec.of(new Volume(new VolumeId(new UUID(7, seed)), spec, Instant.EPOCH, 0));
  }

  private static Map<ServerId, PlacementTopology.Site> equal(int count) {
    return sites(count, i -> new PlacementTopology.Site("", 1));
  }

  private static Map<ServerId, PlacementTopology.Site> sites(
      int count, IntFunction<PlacementTopology.Site> site) {
    Map<ServerId, PlacementTopology.Site> sites = new HashMap<>();
    for (int i = 0; i < count; i++) {
      sites.put(server(i), site.apply(i));
    }
    return sites;
  }

  private static ServerId server(int number) {
    return new ServerId("server-" + number);
  }

  private static Map<ServerId, Integer> copies(List<PartitionState> entries) {
    Map<ServerId, Integer> copies = new HashMap<>();
    entries.forEach(entry -> entry.replicas().forEach(id -> copies.merge(id, 1, Integer::sum)));
    return copies;
  }
}
