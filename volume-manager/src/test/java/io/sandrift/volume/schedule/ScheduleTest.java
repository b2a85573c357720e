package io.sandrift.volume.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.AtLimit;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class ScheduleTest {

  private static final Instant TUESDAY = Instant.parse("2026-12-01T09:40:10Z");

  @ParameterizedTest
  @CsvSource({
    "15m, auto-15m-20261201-0930, 2026-12-01T09:45:00Z",
    "60m, auto-1h-20261201-0900, 2026-12-01T10:00:00Z",
    "24h, auto-1d-20261201, 2026-12-02T00:00:00Z",
    "7d, auto-1w-20261201, 2026-12-07T00:00:00Z"
  })
  void periodsFollowTheCalendar(String every, String name, Instant next) {
    assertThat(schedule(every, 1).snapshotName(TUESDAY)).isEqualTo(name);
    assertThat(schedule(every, 1).succeeded(TUESDAY).next()).isEqualTo(next);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", "0m", "30s", "1M", "-1h", "367d", "99999999999999999999w"})
  void invalidIntervalsAreRefused(String text) {
    assertThatThrownBy(() -> Interval.parse(text)).hasMessageContaining("interval");
  }

  @Test
  void aClockThatWasAYearAheadDoesNotStopTheSchedule() {
    assertThat(schedule("1h", 1).succeeded(TUESDAY.plus(Duration.ofDays(365))).isDue(TUESDAY))
        .isTrue();
  }

  @Test
  void aScheduleThatNoServerRunsIsInTrouble() {
    Instant limit = TUESDAY.plus(Schedule.LATE);
    assertThat(schedule("1h", 1).problem(limit)).isEmpty();
    assertThat(schedule("1h", 1).problem(limit.plusSeconds(1))).isPresent();
  }

  @Test
  @AtLimit("snapshot schedules per volume")
  void aVolumesSchedulesKeepAtMost500() {
    VolumeSchedules full = timetable(schedule("1h", 499), schedule("1d", 1));
    assertThatThrownBy(() -> full.replaced(List.of(schedule("1h", 499), schedule("1d", 2))))
        .hasMessageContaining("at most 500");
  }

  @Test
  void aVolumeHasAtMostEightSchedules() {
    Schedule[] nine =
        IntStream.rangeClosed(1, 9).mapToObj(i -> schedule(i + "h", 1)).toArray(Schedule[]::new);
    assertThatThrownBy(() -> timetable(nine)).hasMessageContaining("at most 8");
  }

  @Test
  void changingKeepDoesNotMakeAScheduleDue() {
    Schedule done = schedule("1h", 1).succeeded(TUESDAY);
    assertThat(timetable(done).replaced(List.of(schedule("1h", 5))).schedules())
        .containsExactly(done.keeping(5));
  }

  private static Schedule schedule(String every, int keep) {
    return Schedule.starting(Interval.parse(every), TimeOfDay.MIDNIGHT_UTC, keep, TUESDAY);
  }

  private static VolumeSchedules timetable(Schedule... schedules) {
    VolumeId id = VolumeId.random();
    return new VolumeSchedules(id, new VolumeName("db"), id, List.of(schedules));
  }
}
