package io.sandrift.iscsi.text;

import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The world-wide unique name of an initiator or a target (RFC 7143 clause 4.2.7). Names are
 * normalised, so they can be compared with {@code equals}.
 *
 * <p>The standard allows few characters, and three formats: {@code iqn.} with a date and a reversed
 * domain name, and {@code eui.} and {@code naa.} with hexadecimal digits. But real hosts have
 * hand-typed names with spaces, underscores, brackets or a one-digit month, and other targets
 * accept them. So any text that begins like a name is accepted, except for two reserved characters:
 * a comma ends the name within a port's name, and an asterisk is the wildcard of access lists.
 *
 * @param value at most {@link #MAX_BYTES} bytes of UTF-8, in lower case and Unicode's form NFKC (as
 *     RFC 3722 requires)
 */
public record IscsiName(String value) {

  /** The longest name, in bytes. */
  public static final int MAX_BYTES = 223;

  private static final String EXPECTED =
      "expected iqn., eui. or naa. and what follows, such as iqn.2026-11.com.example:host1, without"
          + " commas, asterisks and control characters, at most 223 bytes";

  /** Excludes invisible characters, and all separators except the space. */
  private static final String CHARACTER = "[^\\p{Cc}\\p{Cf}\\p{Cs}\\p{Z},*]";

  private static final Pattern FORMAT =
      Pattern.compile("(iqn|eui|naa)\\." + CHARACTER + "+( +" + CHARACTER + "+)*+");

  public IscsiName {
    value = normalised(value);
    if (!isValid(value)) {
      throw new IllegalArgumentException(
          "\"%s\" is not an iSCSI name, %s"
              .formatted(MalformedTextException.shortened(value), EXPECTED));
    }
  }

  /** Reads a name that a peer sent as the value of {@code key}. */
  public static IscsiName parse(String key, String value) throws MalformedTextException {
    if (!isValid(normalised(value))) {
      throw MalformedTextException.value(key, value, EXPECTED.substring("expected ".length()));
    }
    return new IscsiName(value);
  }

  /** Normalises text as for a name, without checking that it is a valid name. */
  public static String normalised(String text) {
    // Check the length first, so that normalisation never runs on very long input.
    if (text.length() > 4 * MAX_BYTES) {
      return text;
    }
    String lower = Normalizer.normalize(text, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
    return Normalizer.normalize(lower, Normalizer.Form.NFKC);
  }

  private static boolean isValid(String value) {
    return value.length() <= MAX_BYTES
        && value.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES
        && FORMAT.matcher(value).matches();
  }

  @Override
  public String toString() {
    return value;
  }
}
