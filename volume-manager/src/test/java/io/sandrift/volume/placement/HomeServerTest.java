package io.sandrift.volume.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class HomeServerTest {

  private static final long FREE = 1000;

  private final Map<ServerId, String> zones = new HashMap<>();
  private String diskClass = "ssd";
  private long freeElsewhere = FREE;

  @Test
  void aLocalVolumeHasAllPrimariesAtOneServerAndTheRestEvenlyStriped() {
    List<PartitionState> entries = place(1, 12, 100);
    assertThat(HomeServer.primaryCounts(entries)).hasSize(1);
    assertThat(
            entries.stream()
                .collect(Collectors.groupingBy(entry -> entry.replicas().get(1)))
                .values())
        .hasSize(11)
        .allMatch(its -> its.size() == 5 || its.size() == 6);
  }

  @Test
  void itStaysNarrowInALargeCluster() {
    assertThat(place(1, 100, 100).stream().flatMap(entry -> entry.replicas().stream()).distinct())
        .hasSizeBetween(6, 7);
  }

  @Test
  void itsOtherCopiesAreInAnotherZone() {
    IntStream.range(0, 4).forEach(s -> zones.put(new ServerId("s" + s), "z" + s % 2));
    assertThat(place(1, 4, 100))
        .allMatch(entry -> entry.replicas().stream().map(zones::get).distinct().count() == 2);
  }

  @Test
  void volumesDrawTheirHomeServersEvenly() {
    assertThat(
            IntStream.range(0, 300)
                .boxed()
                .collect(Collectors.groupingBy(id -> HomeServer.of(place(id, 3, 100))))
                .values())
        .hasSize(3)
        .allMatch(its -> its.size() > 75);
  }

  @Test
  void aVolumeThatWouldTakeOverAnEighthOfAServerIsStriped() {
    assertThat(HomeServer.of(place(1, 3, FREE / 8 + 1))).isEmpty();
  }

  @Test
  void aVolumeOnHardDisksIsStriped() {
    diskClass = "hdd";
    assertThat(HomeServer.of(place(1, 3, 100))).isEmpty();
  }

  @Test
  void anAutoVolumeOfOnePartitionDrawsNoSessions() {
    assertThat(HomeServer.attractsSessions(Locality.AUTO, 1)).isFalse();
  }

  @Test
  void onlyAVolumeThatAsksAndIsNotSharedAttractsSessions() {
    assertThat(Locality.values())
        .filteredOn(each -> HomeServer.attractsSessions(each, 64))
        .containsExactlyInAnyOrder(Locality.LOCAL, Locality.AUTO);
  }

  @Test
  void itUsesMoreServersIfAFewHaveNoRoomForItsOtherCopies() {
    freeElsewhere = 10;
    assertThat(place(1, 30, 100).stream().flatMap(entry -> entry.replicas().stream()).distinct())
        .hasSizeGreaterThan(10);
  }

  private List<PartitionState> place(int id, int servers, long bytes) {
    Map<ServerId, Double> weights = new HashMap<>();
    Map<ServerId, Map<String, Long>> free = new HashMap<>();
    for (int s = 0; s < servers; s++) {
      long its = s == 0 ? FREE : freeElsewhere;
      weights.put(new ServerId("s" + s), (double) its);
      free.put(new ServerId("s" + s), Map.of(diskClass, its));
    }
    VolumeName name = new VolumeName("db");
    LineageSpec volume =
        new LineageSpec(
            new VolumeId(new UUID(1, id)),
            name,
            name,
            false,
            bytes,
            1,
            64,
            2,
            1,
            "",
            Locality.LOCAL);
    return new PlacementCandidates(
            weights, true, Set.of(), new FreeSpaceByClass(free), ClusterSpace.UNKNOWN)
        .place(volume, 2, zones);
  }

  @Test
  void aNewHomeServerReplacesTheCopyInItsOwnZoneOrElseThePrimarys() {
    ServerId home = new ServerId("home");
    List<ServerId> replicas = List.of(new ServerId("first"), new ServerId("second"));

    assertThat(HomeServer.replacedBy(home, replicas, Map.of(home, "x", replicas.get(1), "x")))
        .contains(replicas.get(1));
    assertThat(HomeServer.replacedBy(home, replicas, Map.of())).contains(replicas.get(0));
  }
}
