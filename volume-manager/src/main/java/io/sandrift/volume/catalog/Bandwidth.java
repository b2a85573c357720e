package io.sandrift.volume.catalog;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a bandwidth as users type it, such as {@code 100MiB/s}, {@code 100MiB}, {@code 1Gbit/s} or
 * {@code 800Mbps}.
 */
public final class Bandwidth {

  private static final Pattern PER_SECOND = Pattern.compile("(?i)\\h*/\\h*s(ec(ond)?)?$|(?<=b)ps$");
  private static final Pattern BITS = Pattern.compile("(.*?)(?:(?i:bits?)|b(?=ps$))(?:ps)?");
  private static final Pattern BITS_OR_BYTES = Pattern.compile("(.*[KMGTP]i?)b");

  private Bandwidth() {}

  /**
   * Returns the rate in bytes per second.
   *
   * @throws IllegalArgumentException if the text is no rate, or may mean bits as well as bytes
   */
  public static ByteSize parse(String typed) {
    String text = typed.strip();
    String amount = PER_SECOND.matcher(text).replaceFirst("");
    Matcher bits = BITS.matcher(text.endsWith("ps") ? text : amount);
    if (bits.matches()) {
      // Rounded up, because 0 would mean no limit.
      return new ByteSize(-Math.floorDiv(-size(bits.group(1) + "B", typed).bytes(), Byte.SIZE));
    }
    Matcher unclear = BITS_OR_BYTES.matcher(amount);
    ByteSize bytes = size(amount, typed);
    if (unclear.matches()) {
      throw new IllegalArgumentException(
          "'%s' may mean bits or bytes; write %sB/s for bytes, or %sbit/s for bits"
              .formatted(text, unclear.group(1), unclear.group(1)));
    }
    return bytes;
  }

  private static ByteSize size(String amount, String typed) {
    try {
      return ByteSize.parse(amount);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + typed + "' is not a bandwidth; expected bytes a second, such as 200MiB/s", e);
    }
  }
}
