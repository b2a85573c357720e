package io.sandrift.volume.text;

import static java.util.Objects.requireNonNullElse;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAdjusters;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses points in time as users type them, such as {@code yesterday} or {@code 3 days ago}. A day
 * without a time of day means its beginning, as in journalctl.
 */
public final class Times {
  /** For help and error messages. */
  public static final String EXAMPLES =
      "2h, '3 days ago', yesterday, 'monday 9am', 14:30, '2026-11-27 04:00' or 2026-11-27T04:00:00Z";

  private static final int MAX_CHARACTERS = 60;
  private static final Pattern AGO =
      Pattern.compile("(?:-|now ?- ?|last )?(\\d[\\d. a-z]*?[a-z])(?: ago)?");

  /** The spellings of a day. Each may be followed by a time of day. */
  private static final List<DateTimeFormatter> DAYS =
      Stream.of(
              "uuuu-M-d",
              "uuuu/M/d",
              "d.M.uuuu",
              "d MMM[[,] uuuu]",
              "d MMMM[[,] uuuu]",
              "MMM d[[,] uuuu]",
              "MMMM d[[,] uuuu]",
              "['last ']EEE",
              "['last ']EEEE",
              "'yesterday'",
              "'tomorrow'",
              "['today']")
          .map(Times::withTimeOfDay)
          .toList();

  private Times() {}

  /**
   * @param now its zone is that of a text that names none
   * @throws IllegalArgumentException with examples, if the text is no time
   */
  public static Instant parse(String typed, ZonedDateTime now) {
    String shown = Words.shortened(typed.strip(), MAX_CHARACTERS);
    Durations.refuseCapitalM(shown);
    String text = shown.toLowerCase(Locale.ROOT).replaceAll("\\s+", " ");
    if (text.equals("now")) {
      return now.toInstant();
    }
    if (text.matches("@\\d{1,10}|\\d{10}")) {
      return Instant.ofEpochSecond(Long.parseLong(text.replace("@", "")));
    }
    Optional<Instant> onCalendar = onCalendar(text, now);
    if (onCalendar.isPresent()) {
      return onCalendar.get();
    }
    Matcher ago = AGO.matcher(text.replaceFirst("^(an?|one|last) (?=[a-z]{3})", "1 "));
    String advice = "; expected a time such as " + EXAMPLES;
    if (!ago.matches()) {
      throw new IllegalArgumentException(
          "'" + ControlCharacters.escapeLine(shown) + "' is not a time" + advice);
    }
    try {
      return now.toInstant().minus(Durations.parse(ago.group(1)));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(e.getMessage() + advice, e);
    }
  }

  private static DateTimeFormatter withTimeOfDay(String day) {
    String before = "[,][ 'at'][ ]['t']";
    String zone = "[ ][XXX][XX][X]";
    return new DateTimeFormatterBuilder()
        .parseCaseInsensitive()
        .appendPattern(day)
        .optionalStart()
        .appendPattern(before + "h[:mm[:ss]][ ]a" + zone)
        .parseDefaulting(ChronoField.MINUTE_OF_HOUR, 0)
        .optionalEnd()
        .optionalStart()
        .appendPattern(before + "H:mm[:ss")
        .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
        .optionalEnd()
        .appendPattern(zone)
        .toFormatter(Locale.ENGLISH)
        .withResolverStyle(ResolverStyle.STRICT);
  }

  private static Optional<Instant> onCalendar(String typed, ZonedDateTime now) {
    String text =
        typed
            .replace("noon", "12:00")
            .replace("midnight", "0:00")
            .replaceFirst("utc|gmt", "z")
            .replaceFirst("\\b(sep|tue|thu)(t|s|rs?)\\b", "$1");
    if (text.isEmpty()) {
      return Optional.empty();
    }
    for (DateTimeFormatter spelling : DAYS) {
      try {
        TemporalAccessor fields = spelling.parse(text);
        ZoneId zone = requireNonNullElse(fields.query(TemporalQueries.zone()), now.getZone());
        LocalTime time =
            requireNonNullElse(fields.query(TemporalQueries.localTime()), LocalTime.MIN);
        LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
        return Optional.of(day(fields, text, today).atTime(time).atZone(zone).toInstant());
      } catch (DateTimeException e) {
        // Another spelling may fit.
      }
    }
    return Optional.empty();
  }

  /** A weekday, or a date without a year, means the latest one that has begun. */
  private static LocalDate day(TemporalAccessor fields, String text, LocalDate today) {
    if (fields.isSupported(ChronoField.YEAR)) {
      return LocalDate.from(fields);
    }
    if (fields.isSupported(ChronoField.MONTH_OF_YEAR)) {
      MonthDay day = MonthDay.from(fields);
      int year = today.getYear() - (day.isAfter(MonthDay.from(today)) ? 1 : 0);
      return LocalDate.of(year, day.getMonth(), day.getDayOfMonth());
    }
    if (fields.isSupported(ChronoField.DAY_OF_WEEK)) {
      return today
          .minusDays(text.startsWith("last ") ? 1 : 0)
          .with(TemporalAdjusters.previousOrSame(DayOfWeek.from(fields)));
    }
    return today.plusDays(text.startsWith("yesterday") ? -1 : text.startsWith("tomorrow") ? 1 : 0);
  }
}
