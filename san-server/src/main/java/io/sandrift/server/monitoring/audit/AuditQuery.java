package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A filter for searching the audit log. An empty string matches everything.
 *
 * @param user a name, or the subject of a person who has used single sign-on
 * @param action a part of the action, in upper or lower case
 * @param since inclusive
 * @param until exclusive
 * @param limit the most entries, the newest first
 */
public record AuditQuery(
    Set<AuditKind> kinds,
    String user,
    String action,
    String volume,
    Instant since,
    Instant until,
    int limit) {
  /**
   * Anybody can cause refused requests, so at most one in this many results may be a refusal that
   * displaces another entry.
   */
  public static final int ENTRIES_PER_REFUSAL = 5;

  private static final Comparator<JsonNode> NEWEST_FIRST =
      Comparator.comparing(AuditJson::at).reversed();

  /** The newest entries of these kinds. */
  public static AuditQuery newest(int limit, AuditKind... kinds) {
    return new AuditQuery(Set.of(kinds), "", "", "", Instant.EPOCH, Instant.MAX, limit);
  }

  /**
   * Returns the matching entries, the newest first. An entry that several servers keep is listed
   * once.
   */
  public List<JsonNode> choose(Stream<JsonNode> entries) {
    Set<JsonNode> seen = new HashSet<>();
    List<JsonNode> chosen = new ArrayList<>();
    List<JsonNode> spareLogins = new ArrayList<>();
    int refusals = 0;
    for (JsonNode entry : entries.filter(this::matches).sorted(NEWEST_FIRST).toList()) {
      // Servers number an event differently, and a copy of any other entry equals its original.
      if (!seen.add(entry.has("id") ? entry.path("id") : entry)) {
        continue;
      }
      boolean isLogin = AuditKind.of(entry) == AuditKind.LOGIN;
      if (!isLogin && !AuditJson.isUnauthenticated(entry)) {
        chosen.add(entry);
      } else if (refusals < limit / ENTRIES_PER_REFUSAL) {
        chosen.add(entry);
        refusals++;
      } else if (isLogin) {
        spareLogins.add(entry);
      }
    }
    return Stream.concat(chosen.stream(), spareLogins.stream())
        .limit(limit)
        .sorted(NEWEST_FIRST)
        .map(AuditJson::completed)
        .toList();
  }

  /** The series that may have matching entries. */
  List<AuditSeries> series() {
    return kinds.stream().flatMap(kind -> AuditSeries.of(kind).stream()).distinct().toList();
  }

  boolean matches(JsonNode entry) {
    return kinds.contains(AuditKind.of(entry))
        && (user.isEmpty()
            || entry.path("user").asText().equals(user)
            || entry.path("subject").asText().equals(user))
        && lowerCase(entry.path("action").asText()).contains(lowerCase(action))
        && covers(AuditJson.at(entry))
        && (volume.isEmpty() || namesVolume(AuditJson.completed(entry)));
  }

  /** Rules out most lines without parsing them. */
  boolean mayMatch(String line) {
    return line.contains(volume) && (line.contains(user) || mayBeEscaped(user));
  }

  private static boolean mayBeEscaped(String text) {
    return text.chars().anyMatch(each -> each > '~' || each == '"' || each == '\\');
  }

  private boolean covers(Instant at) {
    return at.isAfter(Instant.EPOCH) && !at.isBefore(since) && at.isBefore(until);
  }

  private boolean namesVolume(JsonNode entry) {
    return entry.path("volumes").valueStream().anyMatch(name -> name.asText().equals(volume));
  }

  private static String lowerCase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
