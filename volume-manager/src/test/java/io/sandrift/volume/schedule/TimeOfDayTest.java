package io.sandrift.volume.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In 2027, Berlin skips 02:00 to 03:00 on March 28, and repeats that hour on October 31. */
@Tag("S11")
class TimeOfDayTest {
  private static final TimeOfDay BERLIN = TimeOfDay.of("02:30", "Europe/Berlin");
  private static final Interval DAILY = Interval.parse("1d");

  @Test
  void aSkippedTimeComesAnHourLater() {
    assertThat(runs("1d", "2027-03-27T00:00"))
        .containsExactly("03-27T02:30+01:00", "03-28T03:30+02:00", "03-29T02:30+02:00");
  }

  @Test
  void aRepeatedTimeCountsOnce() {
    assertThat(runs("1d", "2027-10-30T00:00"))
        .containsExactly("10-30T02:30+02:00", "10-31T02:30+02:00", "11-01T02:30+01:00");
  }

  @Test
  void weeksAndHoursFollowTheZone() {
    assertThat(runs("1w", "2027-03-20T00:00"))
        .containsExactly("03-22T02:30+01:00", "03-29T02:30+02:00", "04-05T02:30+02:00");
    assertThat(runs("6h", "2027-10-30T18:00"))
        .containsExactly("10-30T20:30+02:00", "10-31T02:30+02:00", "10-31T08:30+01:00");
  }

  @Test
  void anHourlyScheduleRunsInTheRepeatedHourToo() {
    assertThat(runs("1h", "2027-10-31T00:00"))
        .containsExactly("10-31T02:30+02:00", "10-31T02:30+01:00", "10-31T03:30+01:00");
  }

  @Test
  void aDayOf25HoursIsNotTakenForAClockThatWasAhead() {
    Instant begun = Instant.parse("2027-10-31T00:30:00Z");
    assertThat(Schedule.starting(DAILY, BERLIN, 3, begun).succeeded(begun).isDue(begun)).isFalse();
  }

  @Test
  @Tag("long")
  void periodsHaveNeitherGapsNorOverlapsAtAnyChangeOfAnyZone() {
    Random random = new Random(1);
    for (String zone : ZoneId.getAvailableZoneIds().stream().sorted().toList()) {
      Instant from = Instant.parse("2026-01-01T00:00:00Z").plusSeconds(random.nextInt(30_000_000));
      var change = ZoneId.of(zone).getRules().nextTransition(from);
      for (int i = 0; change != null && i < 50; i++) {
        TimeOfDay start = TimeOfDay.of(random.nextInt(24) + ":" + (10 + random.nextInt(50)), zone);
        Interval every = new Interval(List.of(15, 60, 61, 120, 1440).get(i % 5));
        Instant moment = change.getInstant().plusSeconds(random.nextInt(20_000) - 10_000);
        TimeOfDay.Period period = start.periodOf(every, moment);
        assertThat(moment)
            .as("%s %s", start, every)
            .isAfterOrEqualTo(period.begin())
            .isBefore(period.end());
        assertThat(start.periodOf(every, period.end()).begin())
            .as("%s %s %s", start, every, moment)
            .isEqualTo(period.end());
      }
    }
  }

  @Test
  void ordinaryInputIsReadAndOtherInputIsNamed() {
    assertThat(TimeOfDay.of("2:30", "europe/berlin")).isEqualTo(BERLIN);
    assertThatThrownBy(() -> TimeOfDay.of("24:00", "")).hasMessageContaining("'24:00' is no time");
    assertThatThrownBy(() -> TimeOfDay.of("2:30pm", "")).hasMessageContaining("no time of day");
    assertThatThrownBy(() -> TimeOfDay.of("", "Berlin")).hasMessageContaining("no time zone");
  }

  private static List<String> runs(String every, String afterUtc) {
    return Stream.iterate(
            Instant.parse(afterUtc + ":00Z"),
            moment -> BERLIN.periodOf(Interval.parse(every), moment).end())
        .skip(1)
        .limit(3)
        .map(moment -> moment.atZone(BERLIN.zone()).toOffsetDateTime().toString().substring(5))
        .toList();
  }
}
