package io.sandrift.volume.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {
  private static final ZonedDateTime FRIDAY =
      ZonedDateTime.parse("2026-11-27T16:00+01:00[Europe/Berlin]");

  @ParameterizedTest
  @CsvSource({
    "now, 2026-11-27T15:00:00Z",
    "30m, 2026-11-27T14:30:00Z",
    "2H, 2026-11-27T13:00:00Z",
    "-1h30m, 2026-11-27T13:30:00Z",
    "1.5 hours, 2026-11-27T13:30:00Z",
    "3  days ago, 2026-11-24T15:00:00Z",
    "an hour ago, 2026-11-27T14:00:00Z",
    "last week, 2026-11-20T15:00:00Z",
    "last 2 days, 2026-11-25T15:00:00Z",
    "Yesterday, 2026-11-25T23:00:00Z",
    "today, 2026-11-26T23:00:00Z",
    "yesterday at 3 PM, 2026-11-26T14:00:00Z",
    "yesterday noon, 2026-11-26T11:00:00Z",
    "12am, 2026-11-26T23:00:00Z",
    "9:30, 2026-11-27T08:30:00Z",
    "Mon 9am, 2026-11-23T08:00:00Z",
    "friday, 2026-11-26T23:00:00Z",
    "last friday, 2026-11-19T23:00:00Z",
    "2026-07-01, 2026-06-30T22:00:00Z",
    "2026/7/1 4:00, 2026-07-01T02:00:00Z",
    "20.11.2026, 2026-11-19T23:00:00Z",
    "20 Nov 2026 10:00, 2026-11-20T09:00:00Z",
    "Dec 24, 2025-12-23T23:00:00Z",
    "2026-11-27T04:00:00.000Z, 2026-11-27T04:00:00Z",
    "2026-11-27 04:00 UTC, 2026-11-27T04:00:00Z",
    "2026-11-27T04:00:00-05:00, 2026-11-27T09:00:00Z",
    "2026-11-27t04:00+0530, 2026-11-26T22:30:00Z",
    "2026-11-27T04:00:00.123456789Z, 2026-11-27T04:00:00.123456789Z",
    "'November 5, 2025 9:15pm', 2025-11-05T20:15:00Z",
    "5 Sept, 2026-09-04T22:00:00Z",
    "tues, 2026-11-23T23:00:00Z",
    "Thurs 9am, 2026-11-26T08:00:00Z",
    "thursday, 2026-11-25T23:00:00Z",
    "monday 9am, 2026-11-23T08:00:00Z",
    "tomorrow 14:30, 2026-11-28T13:30:00Z",
    "@60, 1970-01-01T00:01:00Z"
  })
  void readsWhatPeopleType(String typed, Instant meant) {
    assertThat(Times.parse(typed, FRIDAY)).isEqualTo(meant);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "5",
        "soon",
        "3 parsecs",
        "25:00",
        "friday at",
        "13pm",
        "3 months ago",
        "2026-02-30",
        "03/04/2026"
      })
  void refusesTheRestWithExamples(String typed) {
    assertThatThrownBy(() -> Times.parse(typed, FRIDAY))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(Times.EXAMPLES);
  }
}
