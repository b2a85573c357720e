package io.sandrift.volume.catalog;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A burst allowance: by what factor, and for how long, a volume may exceed its IOPS and bandwidth
 * limits after it has stayed below them. Users write it as {@code 2x:60s}.
 *
 * @param factor 1 for no burst
 */
public record Burst(double factor, int seconds) {

  public static final Burst NONE = new Burst(1, 0);

  private static final int MAX_FACTOR = 10;
  private static final int MAX_SECONDS = 3600;
  private static final Pattern FORM =
      Pattern.compile("([0-9]{1,3}(?:\\.[0-9]{1,2})?)x?:([0-9]{1,5})(s|m|min|h)?");

  /**
   * @throws IllegalArgumentException if the text is neither a burst nor {@code none}
   */
  public static Burst parse(String text) {
    String plain = text.replace(" ", "").toLowerCase(Locale.ROOT);
    if (plain.equals(Limits.UNSET) || plain.equals("0")) {
      return NONE;
    }
    Matcher parts = FORM.matcher(plain);
    if (parts.matches()) {
      double factor = Double.parseDouble(parts.group(1));
      int seconds =
          Integer.parseInt(parts.group(2))
              * switch (Objects.requireNonNullElse(parts.group(3), "s")) {
                case "h" -> 3600;
                case "m", "min" -> 60;
                default -> 1;
              };
      if (factor > 1 && factor <= MAX_FACTOR && seconds >= 1 && seconds <= MAX_SECONDS) {
        return new Burst(factor, seconds);
      }
    }
    throw new IllegalArgumentException(
        "'%.40s' is not a burst; expected a factor above 1 and up to 10, and a time up to 1h, such as 2x:60s, or none"
            .formatted(text));
  }

  /** The credit that a full burst consumes beyond the limit, in seconds of I/O at the limit. */
  public double creditSeconds() {
    return (factor - 1) * seconds;
  }

  @Override
  public String toString() {
    return equals(NONE)
        ? Limits.UNSET
        : BigDecimal.valueOf(factor).stripTrailingZeros().toPlainString() + "x:" + seconds + "s";
  }
}
