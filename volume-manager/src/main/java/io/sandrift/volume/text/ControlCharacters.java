package io.sandrift.volume.text;

/**
 * Escapes characters that would act on a display instead of being shown. These are control
 * characters, which can move a terminal's cursor or forge a log line, and characters that reverse
 * the direction of the following text.
 */
public final class ControlCharacters {

  private ControlCharacters() {}

  /**
   * Returns the text on one line. Such characters are escaped as in Java, such as {@code \}{@code
   * u001b}.
   */
  public static String escapeLine(String text) {
    return visible(text, false);
  }

  /** As {@link #escapeLine}, but keeps line breaks. */
  public static String escapeLines(String text) {
    return visible(text, true);
  }

  private static String visible(String text, boolean keepsLines) {
    int first = 0;
    while (first < text.length() && isHarmless(text.charAt(first), keepsLines)) {
      first++;
    }
    if (first == text.length()) {
      return text;
    }
    StringBuilder visible = new StringBuilder(text.length() + 16).append(text, 0, first);
    for (int i = first; i < text.length(); i++) {
      char character = text.charAt(i);
      if (isHarmless(character, keepsLines)) {
        visible.append(character);
      } else if (character == '\n') {
        visible.append("\\n");
      } else {
        visible.append(String.format("\\u%04x", (int) character));
      }
    }
    return visible.toString();
  }

  private static boolean isHarmless(char character, boolean keepsLines) {
    return (character == '\n' && keepsLines)
        || !(Character.isISOControl(character)
            || turnsDirection(character)
            || Character.getType(character) == Character.LINE_SEPARATOR
            || Character.getType(character) == Character.PARAGRAPH_SEPARATOR);
  }

  /** Unicode's Bidi_Control characters. */
  private static boolean turnsDirection(char character) {
    return character == '\u061c'
        || character == '\u200e'
        || character == '\u200f'
        || (character >= '\u202a' && character <= '\u202e')
        || (character >= '\u2066' && character <= '\u2069');
  }
}
