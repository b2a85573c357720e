package io.sandrift.volume.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotHistory;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LimitForecastTest {
  private final Volume db = volume("db", null);
  private final Map<VolumeId, Volume> volumes = new HashMap<>(Map.of(db.id(), db));
  private final List<VolumeSchedules> timetables = new ArrayList<>();
  private final Set<VolumeId> paused = new HashSet<>();
  private final LimitForecast forecast =
      new LimitForecast(
          id -> Optional.ofNullable(volumes.get(id)), id -> this.lineage, paused::contains);
  private Lineage lineage = Lineage.plain(db.id());

  private static Volume volume(String name, VolumeId lineage) {
    VolumeId id = VolumeId.random();
    return new Volume(
        id,
        VolumeSpec.of(new VolumeName(name), 1 << 20),
        Instant.EPOCH,
        0,
        lineage == null ? id : lineage);
  }

  private void schedule(Volume volume, int keep, String... intervals) {
    timetables.add(
        new VolumeSchedules(
            volume.id(),
            volume.key(),
            volume.lineage(),
            Stream.of(intervals)
                .map(
                    every ->
                        Schedule.starting(
                            Interval.parse(every), TimeOfDay.of("", ""), keep, Instant.EPOCH))
                .toList()));
  }

  private void add(int count, String schedule) {
    lineage = SnapshotHistory.with(lineage, db, count, schedule);
  }

  private List<String> warnings(Duration horizon) {
    return forecast.of(timetables, horizon).stream().map(LimitForecast.Warning::text).toList();
  }

  @Test
  void aScheduleThatStopsGrowingBelowTheLimitHasNoWarning() {
    schedule(db, 500, "1d");
    add(499, "1d");
    add(11, "");
    add(100, SnapshotPoint.MIRROR);
    assertThat(warnings(LimitForecast.LIST_HORIZON)).isEmpty();
  }

  @Test
  void theWarningSaysWhenAndHowManyAreTooMany() {
    schedule(db, 500, "1d");
    add(100, "1d");
    add(20, "");
    assertThat(warnings(LimitForecast.LIST_HORIZON))
        .containsExactly(
            "the schedules of db will reach the limit of 512 snapshots within 392 days; delete 9 other snapshots, or let the schedules keep that many fewer");
  }

  @Test
  void theAlertComesFourWeeksAhead() {
    schedule(db, 500, "1d");
    add(20, "");
    add(463, "1d");
    assertThat(warnings(LimitForecast.ALERT_HORIZON)).isEmpty();
    add(1, "1d");
    assertThat(warnings(LimitForecast.ALERT_HORIZON))
        .singleElement()
        .asString()
        .contains("28 days");
  }

  @Test
  void theSnapshotsOfARemovedScheduleCount() {
    schedule(db, 300, "1h");
    add(300, "1d");
    assertThat(warnings(LimitForecast.ALERT_HORIZON)).singleElement().asString().contains("9 days");
  }

  @Test
  void aPausedScheduleHasNoWarning() {
    schedule(db, 500, "1h");
    add(20, "");
    paused.add(db.id());
    assertThat(warnings(LimitForecast.LIST_HORIZON)).isEmpty();
  }

  @Test
  @AtLimit("snapshot schedules per volume")
  void theFullSchedulesOfNineRelatedVolumesExceedTheirCommonLimit() {
    for (int i = 1; i <= 9; i++) {
      assertThat(warnings(LimitForecast.LIST_HORIZON)).isEmpty();
      Volume clone = volume("clone-" + i, db.id());
      volumes.put(clone.id(), clone);
      schedule(clone, 62, "1h", "2h", "3h", "4h", "6h", "8h", "12h", "1d");
    }
    assertThat(warnings(LimitForecast.ALERT_HORIZON))
        .singleElement()
        .asString()
        .contains("limit of 4096");
  }

  @Test
  void snapshotsThatAnEndedMirrorHasLeftAreNoRecoveryPoints() {
    add(5100, "");
    assertThat(forecast.ofRecoveryPoints(List.of(lineage))).isEmpty();
  }

  @Test
  void recoveryPointsWarnBeforeTheReserveEnds() {
    add(5000, SnapshotPoint.MIRROR);
    assertThat(forecast.ofRecoveryPoints(List.of(lineage))).isEmpty();
    add(100, SnapshotPoint.MIRROR);
    assertThat(forecast.ofRecoveryPoints(List.of(lineage)))
        .singleElement()
        .matches(warning -> warning.volumes().equals(List.of(db.name())));
  }
}
