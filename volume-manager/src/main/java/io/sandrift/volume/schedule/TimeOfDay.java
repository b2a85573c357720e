package io.sandrift.volume.schedule;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sandrift.volume.text.Words;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;

/**
 * The time of day and the time zone to which the periods of a snapshot or backup schedule are
 * aligned. Weeks begin on Monday.
 *
 * <p>Intervals over an hour follow the zone's clock. In Berlin, a day that begins at 02:30 begins
 * at 03:30 when that hour is skipped, and at the first 02:30 when it is repeated. Shorter intervals
 * ignore summer time, so that no hour lacks its periods.
 */
public record TimeOfDay(LocalTime at, ZoneId zone) {

  public static final TimeOfDay MIDNIGHT_UTC = new TimeOfDay(LocalTime.MIDNIGHT, ZoneId.of("UTC"));

  private static final LocalDate A_MONDAY = LocalDate.of(1970, 1, 5);

  /** The instants from {@code begin} up to, but without, {@code end}. */
  public record Period(Instant begin, Instant end) {}

  /**
   * @param at empty for midnight
   * @param zone empty for UTC
   * @throws IllegalArgumentException if a text is neither empty nor valid
   */
  public static TimeOfDay of(String at, String zone) {
    return new TimeOfDay(
        at.isEmpty() ? MIDNIGHT_UTC.at : time(at), zone.isEmpty() ? MIDNIGHT_UTC.zone : zone(zone));
  }

  /** Parses what {@link #toString} gives. */
  @JsonCreator
  public static TimeOfDay parse(String text) {
    int space = text.indexOf(' ');
    return of(text.substring(0, space), text.substring(space + 1));
  }

  private static LocalTime time(String text) {
    try {
      return LocalTime.parse(
          Words.stripped(text),
          DateTimeFormatter.ofPattern("H:mm", Locale.ROOT).withResolverStyle(ResolverStyle.STRICT));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is no time of day; write 00:00 to 23:59, such as 02:30", e);
    }
  }

  private static ZoneId zone(String text) {
    try {
      return ZoneId.of(
          ZoneId.getAvailableZoneIds().stream()
              .filter(Words.stripped(text)::equalsIgnoreCase)
              .findAny()
              .orElse(Words.stripped(text)));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "'%s' is no time zone; write one such as Europe/Berlin, which 'timedatectl list-timezones' lists"
              .formatted(text),
          e);
    }
  }

  /** The period that a moment is in. */
  public Period periodOf(Interval every, Instant moment) {
    Duration length = every.length();
    ZoneId clock = every.minutes() > 60 ? zone : zone.getRules().getStandardOffset(moment);
    LocalDateTime first = A_MONDAY.atTime(at);
    long passed = Duration.between(first, LocalDateTime.ofInstant(moment, clock)).dividedBy(length);
    // After the clock was put back, a period that it shows as still to come may have begun.
    LocalDateTime begin = first.plus(length.multipliedBy(passed + 2));
    while (begin.atZone(clock).toInstant().isAfter(moment)) {
      begin = begin.minus(length);
    }
    return new Period(
        begin.atZone(clock).toInstant(), begin.plus(length).atZone(clock).toInstant());
  }

  public boolean isDefault() {
    return equals(MIDNIGHT_UTC);
  }

  @JsonValue
  @Override
  public String toString() {
    return at + " " + zone;
  }
}
