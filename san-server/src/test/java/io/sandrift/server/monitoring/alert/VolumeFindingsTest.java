package io.sandrift.server.monitoring.alert;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.redundancy.MaintenanceEffect;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.redundancy.VolumeReplicaReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VolumeFindingsTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");

  private List<Redundancy> volumes = List.of();
  private Set<ServerId> inMaintenance = Set.of();
  private Set<ServerId> removed = Set.of();
  private List<Alert> open = List.of();
  private final VolumeFindings findings =
      new VolumeFindings(
          () -> volumes,
          () -> new MaintenanceEffect(inMaintenance),
          server -> removed.contains(server),
          Duration.ofHours(2));
  private long nowNanos;

  @Test
  void aRebuildThatCopiesNothingIsStalled() {
    assertThat(found(copyingAt(0))).contains(AlertType.REBUILD_STALLED);
  }

  @Test
  void aVolumeThatWaitsForItsTurnIsNotStalled() {
    assertThat(found(copyingAt(0), copyingAt(1000))).containsExactly(AlertType.COPIES_MISSING);
  }

  @Test
  void aFinishedVolumeIsProgress() {
    found(copyingAt(0), copyingAt(0));
    assertThat(found(copyingAt(0))).containsExactly(AlertType.COPIES_MISSING);
  }

  @Test
  void aMaintenanceIsNoStall() {
    inMaintenance = Set.of(B);
    assertThat(found(copyingAt(0))).isEmpty();
  }

  @Test
  void aStallBeginsOnlyWhenTheServerIsNoLongerWaitedFor() {
    Redundancy volume =
        lackingB(Map.of(A, VolumeReplicaReport.NOTHING, C, VolumeReplicaReport.NOTHING));
    assertThat(found(volume)).containsExactly(AlertType.COPIES_MISSING);
    nowNanos = Duration.ofHours(2).toNanos();

    assertThat(found(volume)).contains(AlertType.REBUILD_STALLED);
  }

  @Test
  void tooFewServersAreNoStall() {
    Redundancy volume = lackingB(Map.of(A, VolumeReplicaReport.NOTHING));
    found(volume);
    nowNanos = Duration.ofDays(1).toNanos();

    assertThat(found(volume)).containsExactly(AlertType.COPIES_MISSING);
  }

  @Test
  void aRemovedServerIsNotWaitedFor() {
    removed = Set.of(B);

    assertThat(
            found(lackingB(Map.of(A, VolumeReplicaReport.NOTHING, C, VolumeReplicaReport.NOTHING))))
        .contains(AlertType.REBUILD_STALLED);
  }

  @Test
  void aRestartOfTheOtherHolderDoesNotBeginTheWaitAnew() {
    Redundancy volume =
        lackingB(Map.of(A, VolumeReplicaReport.NOTHING, C, VolumeReplicaReport.NOTHING));
    found(volume);
    nowNanos = Duration.ofHours(2).toNanos();
    found(lackingB(Map.of(C, VolumeReplicaReport.NOTHING)));

    assertThat(found(volume)).contains(AlertType.REBUILD_STALLED);
  }

  @Test
  void anOpenStallLastsUntilSomethingIsCopied() {
    open = stallOf("db");

    assertThat(found(lackingB(Map.of(A, VolumeReplicaReport.NOTHING))))
        .contains(AlertType.REBUILD_STALLED);
    assertThat(found(lackingB(Map.of(C, VolumeReplicaReport.NOTHING))))
        .contains(AlertType.REBUILD_STALLED);
    assertThat(found(copyingAt(1000))).doesNotContain(AlertType.REBUILD_STALLED);
  }

  @Test
  void anOpenStallDoesNotSpreadToOtherVolumes() {
    open = stallOf("mail");

    assertThat(found(lackingB(Map.of(A, VolumeReplicaReport.NOTHING))))
        .containsExactly(AlertType.COPIES_MISSING);
  }

  private static List<Alert> stallOf(String volume) {
    return List.of(Alert.of(new Finding(AlertType.REBUILD_STALLED, "", List.of(volume)), "", 0, 0));
  }

  private List<AlertType> found(Redundancy... now) {
    volumes = List.of(now);
    findings.changed();
    return findings.next(nowNanos, open).stream().map(Finding::type).toList();
  }

  private static Redundancy copyingAt(long bytesPerSecond) {
    return lackingB(
        Map.of(
            A,
            new VolumeReplicaReport(Map.of(), 0, bytesPerSecond),
            B,
            VolumeReplicaReport.NOTHING));
  }

  private static Redundancy lackingB(Map<ServerId, VolumeReplicaReport> reports) {
    Volume volume =
        new Volume(
                VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1L << 30), Instant.EPOCH, 0)
            .changed(JsonNodeFactory.instance.objectNode().put("replicas", 2).put("minInSync", 1));
    return new Redundancy(
        volume,
        PackedMap.of(
            new PartitionMap(
                volume.id(), 0, List.of(new PartitionState(9, List.of(A, B), List.of(A))))),
        reports,
        Map.of(),
        false);
  }
}
