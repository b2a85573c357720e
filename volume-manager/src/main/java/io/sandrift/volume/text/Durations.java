package io.sandrift.volume.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations as users type them: {@code 500ms}, {@code 1h30m}, {@code 1 day}, {@code daily}.
 */
public final class Durations {
  /** The time that stands for the word "forever". */
  public static final Duration FOREVER = Duration.ofDays(36_500);

  private static final int MAX_CHARACTERS = 40;

  /** Four parts of so many milliseconds fit a long. */
  private static final int MAX_BITS = 60;

  private static final String AMOUNT = "([0-9]{1,9}(?:\\.[0-9]{1,3})?)\\h*([a-z]+)\\h*";
  private static final Pattern PART = Pattern.compile(AMOUNT);
  private static final Pattern PARTS = Pattern.compile("(?:" + AMOUNT + "){1,4}");
  private static final Pattern CAPITAL_M = Pattern.compile("[0-9]\\h*M(?![A-Za-z])");

  private Durations() {}

  /**
   * @throws IllegalArgumentException if the text is no length of time, or may mean two
   */
  public static Duration parse(String typed) {
    refuseCapitalM(typed);
    String plain = Words.stripped(typed).toLowerCase(Locale.ROOT);
    String text =
        switch (plain) {
          case "0" -> "0s";
          case "hourly" -> "1h";
          case "daily" -> "1d";
          case "weekly" -> "1w";
          case "yearly" -> "1y";
          default -> plain;
        };
    if (text.contains("mo")) {
      throw refusal(typed, "has no fixed length; write days or weeks, such as 30d");
    }
    if (!PARTS.matcher(text).matches()) {
      throw noDuration(typed);
    }
    Duration sum = Duration.ZERO;
    for (Matcher part = PART.matcher(text); part.find(); ) {
      long unitMillis = unit(part.group(2)).orElseThrow(() -> noDuration(typed)).toMillis();
      BigDecimal millis = new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMillis));
      if (millis.stripTrailingZeros().scale() > 0) {
        throw refusal(typed, "is no whole number of milliseconds");
      }
      if (millis.toBigInteger().bitLength() > MAX_BITS) {
        throw refusal(typed, "is too long");
      }
      sum = sum.plusMillis(millis.longValueExact());
    }
    return sum;
  }

  /** Some tools read {@code 1M} as a month, and others as a minute. */
  static void refuseCapitalM(String typed) {
    if (CAPITAL_M.matcher(typed).find()) {
      throw refusal(typed, "may mean minutes or months; write 1m for a minute, or 30d for a month");
    }
  }

  /** Empty unless the lower-case word is a unit of fixed length. */
  private static Optional<Duration> unit(String word) {
    return Optional.ofNullable(
        switch (word) {
          case "ms", "msec", "millisecond", "milliseconds" -> Duration.ofMillis(1);
          case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
          case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
          case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
          case "d", "day", "days" -> Duration.ofDays(1);
          case "w", "week", "weeks" -> Duration.ofDays(7);
          case "y", "yr", "yrs", "year", "years" -> Duration.ofDays(365);
          default -> null;
        });
  }

  private static IllegalArgumentException noDuration(String typed) {
    return refusal(typed, "is no length of time; write a number and a unit, such as 15m, 1h or 2d");
  }

  private static IllegalArgumentException refusal(String typed, String why) {
    return new IllegalArgumentException(
        "'" + ControlCharacters.escapeLine(Words.shortened(typed, MAX_CHARACTERS)) + "' " + why);
  }
}
