package io.sandrift.volume.text;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats counts, lists and durations for messages, and trims or shortens text. */
public final class Words {

  private static final int MAX_LISTED = 8;

  private static final String BLANK = "[\\h\\v\\p{Cf}]";
  private static final Pattern BLANK_ENDS =
      Pattern.compile("^" + BLANK + "+|(?<!" + BLANK + ")" + BLANK + "++$");

  private Words() {}

  /** Without the spaces around it, also the no-break and zero-width ones that pasting brings. */
  public static String stripped(String pasted) {
    return BLANK_ENDS.matcher(pasted).replaceAll("");
  }

  /** Without any such spaces or line ends. Terminals and mail programs wrap long tokens. */
  public static String withoutBlanks(String pasted) {
    return pasted.replaceAll(BLANK, "");
  }

  /** {@code 1 copy}, {@code 2 copies}. */
  public static String counted(long count, String one, String many) {
    return count + " " + (count == 1 ? one : many);
  }

  /** {@code 1 partition}, {@code 2 partitions}. */
  public static String counted(long count, String one) {
    return counted(count, one, one + "s");
  }

  /** {@code a, b, c}, sorted; a long list ends with {@code and 12 more}. */
  public static String listed(Collection<?> names) {
    String first =
        names.stream()
            .map(Object::toString)
            .sorted()
            .limit(MAX_LISTED)
            .collect(Collectors.joining(", "));
    return names.size() > MAX_LISTED
        ? first + " and " + (names.size() - MAX_LISTED) + " more"
        : first;
  }

  /** {@code 40 s}, {@code 15 min}, {@code 3 h}, {@code 12 days}. */
  public static String rounded(Duration time) {
    long seconds = time.toSeconds();
    if (seconds < 90) {
      return seconds + " s";
    }
    if (time.toDays() >= 3) {
      return Math.round(time.toHours() / 24.0) + " days";
    }
    return time.toMinutes() < 90
        ? Math.round(seconds / 60.0) + " min"
        : Math.round(seconds / 3600.0) + " h";
  }

  /** {@code 0-3,7} for ascending numbers; {@code -} for none. */
  public static String ranges(List<Integer> numbers) {
    StringJoiner joined = new StringJoiner(",");
    joined.setEmptyValue("-");
    int index = 0;
    while (index < numbers.size()) {
      int first = numbers.get(index);
      int last = first;
      while (++index < numbers.size() && numbers.get(index) == last + 1) {
        last++;
      }
      joined.add(first == last ? Integer.toString(first) : first + "-" + last);
    }
    return joined.toString();
  }

  /** The text, cut to that many characters and three dots if it is longer. */
  public static String shortened(String text, int maxLength) {
    return text.length() > maxLength ? text.substring(0, maxLength) + "..." : text;
  }
}
