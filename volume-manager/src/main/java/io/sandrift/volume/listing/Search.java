package io.sandrift.volume.listing;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A text filter for lists: it matches an element if each of the search's words occurs in one of its
 * fields, ignoring case.
 */
public final class Search {
  private final List<String> words;

  public Search(String typed) {
    words =
        Arrays.stream(typed.toLowerCase(Locale.ROOT).split("\\s+", -1))
            .filter(word -> !word.isEmpty())
            .distinct()
            .toList();
  }

  /** Whether each word occurs in one of the fields. */
  public boolean matches(String... fields) {
    for (String word : words) {
      if (!occurs(word, fields)) {
        return false;
      }
    }
    return true;
  }

  private static boolean occurs(String word, String[] fields) {
    for (String field : fields) {
      if (field.toLowerCase(Locale.ROOT).contains(word)) {
        return true;
      }
    }
    return false;
  }
}
