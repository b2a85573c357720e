package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.text.Words;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The category of an audit log entry. */
public enum AuditKind {
  /** A request to change something, carried out or not. */
  CHANGE,
  /** Refused logins, to a volume or to the admin API. */
  LOGIN,
  /** A server joined, stopped, was lost or returned. */
  SERVER,
  /** An alert was raised or cleared. */
  ALERT;

  /**
   * Parses {@code all}, or a list such as {@code Alerts, server}.
   *
   * @throws IllegalArgumentException if a word names no kind
   */
  public static Set<AuditKind> parse(String list) {
    Set<AuditKind> kinds = EnumSet.noneOf(AuditKind.class);
    for (String typed : list.split(",", -1)) {
      String word = typed.strip().toLowerCase(Locale.ROOT);
      List<AuditKind> meant =
          Stream.of(values())
              .filter(kind -> List.of("all", kind.toString(), kind + "s").contains(word))
              .toList();
      if (meant.isEmpty()) {
        throw new IllegalArgumentException(
            "kind '"
                + Words.shortened(typed, 40)
                + "' is none of change, login, server, alert, all");
      }
      kinds.addAll(meant);
    }
    return kinds;
  }

  /** Entries of older versions have no kind, and are changes. */
  static AuditKind of(JsonNode entry) {
    String word = entry.path("kind").asText();
    return Stream.of(values())
        .filter(kind -> kind.toString().equals(word))
        .findAny()
        .orElse(CHANGE);
  }

  /** The kind's name in the API. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
