package io.sandrift.volume.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers a and b have small SSDs, c and d have large HDDs, and only a has an NVMe disk. */
@Tag("D3")
class PlacementCandidatesTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final ServerId D = new ServerId("d");

  private FreeSpaceByClass space =
      new FreeSpaceByClass(
          Map.of(
              A,
              Map.of("nvme", 900L, "ssd", 100L),
              B,
              Map.of("ssd", 100L),
              C,
              Map.of("hdd", 500L),
              D,
              Map.of("hdd", 500L)));
  private Set<ServerId> slow = Set.of();
  private Map<ServerId, String> zones = Map.of();

  @ParameterizedTest
  @CsvSource({"100,'',aaaabbbb", "101,'',ccccdddd", "9000,'',ccccdddd", "10,hdd,ccccdddd"})
  void aVolumeTakesItsOwnClassOrTheFastestWithRoomOnEnoughServers(
      long bytes, String pin, String copies) {
    assertThat(copies(bytes, pin)).isEqualTo(copies);
  }

  @Test
  void aClassWithinOneZoneIsPassedOver() {
    zones = Map.of(A, "x", B, "x", C, "x", D, "y");

    assertThat(copies(10, "")).isEqualTo("ccccdddd");
  }

  @Test
  void slowServersAreAvoidedUnlessACopyWouldBeMissing() {
    space = FreeSpaceByClass.UNKNOWN;
    slow = Set.of(A, B);
    assertThat(copies(10, "")).isEqualTo("ccccdddd");
    slow = Set.of(A, B, C);
    assertThat(copies(10, "")).hasSize(8);
  }

  @Test
  void aPinIsBrokenRatherThanACopyLeftOut() {
    assertThat(copies(10, "nvme")).hasSize(8);
  }

  @ParameterizedTest
  @CsvSource({"700, true", "701, false"})
  void aServerThatIsOverSeventyPercentFullBecomesNoHome(long usedBytes, boolean mayBeHome) {
    ClusterSpace servers =
        ClusterSpace.UNKNOWN.with(A, new ClusterSpace.Server(new Fullness(1000, usedBytes), 0));
    PlacementCandidates candidates =
        new PlacementCandidates(Map.of(A, 1.0, B, 1.0), false, slow, space, servers);

    assertThat(candidates.mayBeHome(A, volume(10, "ssd", Locality.AUTO))).isEqualTo(mayBeHome);
  }

  private static LineageSpec volume(long bytes, String pin, Locality locality) {
    VolumeName name = new VolumeName("db");
    return new LineageSpec(
        new VolumeId(new UUID(1, 1)), name, name, false, bytes, 1, 4, 2, 1, pin, locality);
  }

  private String copies(long bytes, String pin) {
    LineageSpec volume = volume(bytes, pin, Locality.STRIPED);
    return new PlacementCandidates(
            Map.of(A, 1.0, B, 1.0, C, 1.0, D, 1.0), false, slow, space, ClusterSpace.UNKNOWN)
        .place(volume, 2, zones).stream()
            .flatMap(entry -> entry.replicas().stream())
            .map(ServerId::value)
            .sorted()
            .collect(Collectors.joining());
  }
}
