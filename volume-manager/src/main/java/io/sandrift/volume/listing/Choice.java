package io.sandrift.volume.listing;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Parses a word that must be one of a few choices, ignoring case. */
public final class Choice {
  private Choice() {}

  /**
   * @param what describes the word's meaning, for the message
   * @throws IllegalArgumentException if the word is none of the choices
   */
  public static <T> T of(String what, String word, T[] choices) {
    List<String> names =
        Arrays.stream(choices).map(each -> each.toString().toLowerCase(Locale.ROOT)).toList();
    int index = names.indexOf(word.strip().toLowerCase(Locale.ROOT));
    if (index < 0) {
      throw new IllegalArgumentException(
          "%s can't be '%.60s'; use one of %s".formatted(what, word, String.join(", ", names)));
    }
    return choices[index];
  }
}
