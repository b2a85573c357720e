package io.sandrift.volume.redundancy;

import static io.sandrift.volume.redundancy.RedundancyFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.redundancy.Redundancy.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class RedundancyCacheTest {
  private final RedundancyFixture scene =
      new RedundancyFixture(2, 1).partition("ab", "ab").partition("bc", "bc").partition("ab", "ab");
  private final Volume volume = scene.judged().volume();
  private final PackedMap map = PackedMap.of(scene.map());
  private final RedundancyCache assessments = new RedundancyCache();
  private final Map<ServerId, Map<String, VolumeReplicaReport>> answers =
      new HashMap<>(Map.of(id("a"), Map.of(), id("b"), Map.of(), id("c"), Map.of()));
  private Redundancy kept;

  @BeforeEach
  void lookOnce() {
    kept = assess(map, false);
    assessments.keep(List.of(kept));
  }

  @Test
  void aResultIsKeptWhileNothingChanges() {
    assertThat(assess(map, false)).isSameAs(kept);
  }

  @Test
  void aLostPrimaryMeansATakeoverUnlessTheVolumeIsClosed() {
    answers.remove(id("a"));

    assertThat(assess(map, false).state()).isEqualTo(State.FAILING_OVER);
    assertThat(assess(map, true).state()).isEqualTo(State.DEGRADED);
  }

  @Test
  void aNewMapCounts() {
    assertThat(assess(PackedMap.of(scene.partition("ab", "a").map()), false).state())
        .isEqualTo(State.REBUILDING);
  }

  @Test
  void aNewReportCounts() {
    answers.put(
        id("c"),
        Map.of(
            volume.id().toString(),
            VolumeReplicaReport.NOTHING.with(VolumeReplicaReport.Fault.DISK_FAILED)));

    assertThat(assess(map, false).state()).isEqualTo(State.DEGRADED);
  }

  @Test
  void newZonesCountForEachOfEqualPartitions() {
    assertThat(
            assessments
                .evaluate(answers, Map.of(id("a"), "rack", id("b"), "rack"))
                .of(volume, map, false)
                .sharingAZone())
        .isEqualTo(2);
  }

  @Test
  void anAbridgedReportKeepsWhatTheMapDoesNotSay() {
    VolumeReplicaReport.Replica following =
        new VolumeReplicaReport.Replica(false, 9, false, 0, Set.of());
    VolumeReplicaReport report =
        new VolumeReplicaReport(
            Map.of(
                0,
                following,
                1,
                following,
                2,
                new VolumeReplicaReport.Replica(false, 9, true, 0, Set.of())),
            0,
            0);

    assertThat(report.abridged(scene.map(), id("b")).replicas()).containsOnlyKeys(1, 2);
  }

  private Redundancy assess(PackedMap now, boolean isClosed) {
    return assessments.evaluate(answers, Map.of()).of(volume, now, isClosed);
  }
}
