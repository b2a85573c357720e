package io.sandrift.volume.listing;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Reads a word that must be one of a few, in any case. */
public final class Choice {
  private Choice() {}

  /**
   * @param what the word stands for, for the message
   * @throws IllegalArgumentException if it is none of them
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
