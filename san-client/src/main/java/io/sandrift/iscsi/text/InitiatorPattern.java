package io.sandrift.iscsi.text;

/**
 * An initiator's name, or a prefix of names followed by an asterisk. Accepts every name that {@link
 * IscsiName} accepts.
 *
 * @param value in the form of {@link IscsiName#value}
 */
public record InitiatorPattern(String value) {

  private static final String REST = "*";

  /**
   * @throws IllegalArgumentException if the value is neither a name nor a prefix with an asterisk
   */
  public InitiatorPattern {
    value = IscsiName.normalised(value);
    String name = value.endsWith(REST) ? beginning(value) : value;
    // A prefix may end anywhere, even after a space. Adding one character makes it a valid
    // name.
    String whole = value.endsWith(REST) ? name + "0" : name;
    try {
      new IscsiName(whole);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'"
              + MalformedTextException.shortened(value)
              + "' is no initiator name, such as iqn.2026-11.com.example:host1, or its beginning"
              + " and *",
          e);
    }
  }

  /** Whether the pattern is a prefix, and so matches many names. */
  public boolean isPrefix() {
    return value.endsWith(REST);
  }

  /** Whether the pattern matches this initiator name. */
  public boolean matches(String initiator) {
    return matches(value, IscsiName.normalised(initiator));
  }

  /**
   * Matches the raw values of a pattern and a name. Skips validation, because an access list has
   * many patterns.
   */
  public static boolean matches(String pattern, String name) {
    return pattern.endsWith(REST)
        ? name.regionMatches(0, pattern, 0, pattern.length() - REST.length())
        : name.equals(pattern);
  }

  private static String beginning(String pattern) {
    return pattern.substring(0, pattern.length() - REST.length());
  }

  @Override
  public String toString() {
    return value;
  }
}
