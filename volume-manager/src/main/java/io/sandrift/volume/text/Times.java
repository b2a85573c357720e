package io.sandrift.volume.text;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAdjusters;
import java.util.Locale;
import java.util.Objects;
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
  private static final String AMOUNT = "(\\d{1,6}(?:\\.\\d{1,3})?) ?([a-z]+) ?";
  private static final Pattern PART = Pattern.compile(AMOUNT);
  private static final Pattern AGO =
      Pattern.compile("(?:-|now ?- ?|last )?((?:" + AMOUNT + ")+)(?: ago)?");
  private static final Pattern DAY_AND_TIME =
      Pattern.compile(
          "(?:(?<day>.+?)(?:,? (?:at )?|t))?(?<hour>\\d\\d?)(?=:| ?[ap]m)(?<rest>:\\d\\d(?::[\\d.]+)?)?"
              + " ?(?<half>[ap]m)? ?(?<zone>z|utc|gmt|[+-]\\d\\d(?::?\\d\\d)?)?");
  private static final Pattern YEAR_FIRST = Pattern.compile("(\\d{4})[-/](\\d\\d?)[-/](\\d\\d?)");
  private static final Pattern MONTH_FIRST = Pattern.compile("([a-z]+) (\\d\\d?)(?:,? (\\d{4}))?");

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
    try {
      return ago(text).map(now::minus).orElseGet(() -> onTheCalendar(text, now)).toInstant();
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "'"
              + ControlCharacters.escapeLine(shown)
              + "' is not a time; expected one such as "
              + EXAMPLES,
          e);
    }
  }

  private static Optional<Duration> ago(String text) {
    Matcher ago = AGO.matcher(text.replaceFirst("^(an?|one|last) (?=[a-z]{3})", "1 "));
    if (!ago.matches()) {
      return Optional.empty();
    }
    Duration sum = Duration.ZERO;
    for (Matcher part = PART.matcher(ago.group(1)); part.find(); ) {
      long seconds = unit(part.group(2)).toSeconds();
      if (seconds == 0) {
        return Optional.empty();
      }
      sum = sum.plusSeconds(Math.round(Double.parseDouble(part.group(1)) * seconds));
    }
    return Optional.of(sum);
  }

  /** Zero if the word is no unit. */
  private static Duration unit(String word) {
    return switch (word) {
      case "mo", "month", "months" -> Duration.ofDays(30);
      default -> Durations.unit(word).orElse(Duration.ZERO);
    };
  }

  private static ZonedDateTime onTheCalendar(String text, ZonedDateTime now) {
    Matcher parts = DAY_AND_TIME.matcher(text.replace("noon", "12:00").replace("midnight", "0:00"));
    if (!parts.matches()) {
      return day(text, now.toLocalDate()).atStartOfDay(now.getZone());
    }
    String named = parts.group("zone");
    ZoneId zone = named == null ? now.getZone() : ZoneId.of(named.toUpperCase(Locale.ROOT));
    int hour = Integer.parseInt(parts.group("hour"));
    if (parts.group("half") != null && hour <= 12) {
      hour = hour % 12 + (parts.group("half").equals("pm") ? 12 : 0);
    }
    LocalTime time =
        LocalTime.parse("00" + Objects.requireNonNullElse(parts.group("rest"), ":00"))
            .withHour(hour);
    LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
    return day(Objects.requireNonNullElse(parts.group("day"), "today"), today)
        .atTime(time)
        .atZone(zone);
  }

  private static LocalDate day(String text, LocalDate today) {
    Matcher date =
        YEAR_FIRST.matcher(text.replaceFirst("^(\\d+)\\.(\\d+)\\.(\\d{4})$", "$3-$2-$1"));
    if (date.matches()) {
      return LocalDate.of(number(date, 1), number(date, 2), number(date, 3));
    }
    date = MONTH_FIRST.matcher(text.replaceFirst("^(\\d+) ([a-z]+)", "$2 $1"));
    if (date.matches()) {
      boolean hasYear = date.group(3) != null;
      LocalDate day =
          LocalDate.of(
              hasYear ? number(date, 3) : today.getYear(),
              named(Month.values(), date.group(1)),
              number(date, 2));
      return !hasYear && day.isAfter(today) ? day.minusYears(1) : day;
    }
    return switch (text) {
      case "today" -> today;
      case "yesterday" -> today.minusDays(1);
      case "tomorrow" -> today.plusDays(1);
      default ->
          today
              .minusDays(text.startsWith("last ") ? 1 : 0)
              .with(
                  TemporalAdjusters.previousOrSame(
                      named(DayOfWeek.values(), text.replaceFirst("^last ", ""))));
    };
  }

  private static int number(Matcher matcher, int group) {
    return Integer.parseInt(matcher.group(group));
  }

  /** The month or weekday whose name begins with these three or more letters. */
  private static <T extends Enum<T>> T named(T[] all, String word) {
    return Stream.of(all)
        .filter(each -> word.length() >= 3 && each.name().startsWith(word.toUpperCase(Locale.ROOT)))
        .findAny()
        .orElseThrow(() -> new DateTimeException("unknown word " + word));
  }
}
