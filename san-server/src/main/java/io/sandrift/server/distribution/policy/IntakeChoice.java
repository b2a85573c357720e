package io.sandrift.server.distribution.policy;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** How the {@code intake} policy chooses the next server to take all new clients. */
public enum IntakeChoice {
  /** The next larger identifier, and after the largest the smallest. */
  IDENTIFIER,
  /** The best rating. */
  RATING,
  /** The server whose timeout expires first; a better rating gives a shorter timeout. */
  TIMEOUT;

  /** The name that users type. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static List<String> words() {
    return Arrays.stream(values()).map(IntakeChoice::word).toList();
  }
}
