package io.sandrift.volume.text;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses whole numbers as users type them: {@code 5000}, {@code 5,000}, {@code 5k}, {@code 1.5M}.
 */
public final class Counts {

  private static final int MAX_CHARACTERS = 40;
  private static final Pattern PLAIN =
      Pattern.compile("[+-]?([0-9]{1,18}|[1-9][0-9]{0,2}([,_\\h][0-9]{3}){1,5})");
  private static final Pattern SCALED =
      Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,6})?)\\h*([kKM])");

  private Counts() {}

  /**
   * @throws IllegalArgumentException if the text is no whole number
   */
  public static long parse(String typed) {
    String text = typed.strip();
    if (PLAIN.matcher(text).matches()) {
      return Long.parseLong(text.replaceAll("[,_\\h]", ""));
    }
    Matcher scaled = SCALED.matcher(text);
    if (scaled.matches()) {
      BigDecimal count =
          new BigDecimal(scaled.group(1)).movePointRight(scaled.group(2).equals("M") ? 6 : 3);
      if (count.stripTrailingZeros().scale() <= 0) {
        return count.longValueExact();
      }
    }
    throw new IllegalArgumentException(
        "'%s' is not a whole number, such as 5000 or 5k"
            .formatted(ControlCharacters.escapeLine(Words.shortened(typed, MAX_CHARACTERS))));
  }
}
