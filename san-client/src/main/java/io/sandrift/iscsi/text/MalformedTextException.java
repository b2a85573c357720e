package io.sandrift.iscsi.text;

/**
 * Text violates RFC 7143 chapter 6, or exceeds a size limit. Carries no stack trace, because peers
 * can cause this exception at will.
 */
public final class MalformedTextException extends Exception {

  private static final long serialVersionUID = 1;

  MalformedTextException(String message) {
    super(message, null, false, false);
  }

  /**
   * Creates the exception for a key's invalid value.
   *
   * @param expected describes the valid values
   */
  static MalformedTextException value(String key, String value, String expected) {
    return new MalformedTextException(
        "%s is \"%s\", expected %s".formatted(key, shortened(value), expected));
  }

  /** Truncates a string that a peer chose, so that no message repeats more than a line of it. */
  static String shortened(String value) {
    StringBuilder shown = new StringBuilder();
    value
        .codePoints()
        .limit(80)
        .forEach(c -> shown.appendCodePoint(Character.isISOControl(c) ? '?' : c));
    return shown.length() < value.length() ? shown + "..." : shown.toString();
  }
}
