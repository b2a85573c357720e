package io.sandrift.acceptance.overload;

import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What went wrong in a run, by kind. A run continues after a finding, since the later ones help to
 * explain it. Safe for all threads.
 */
final class Findings {
  private static final int MAX_EXAMPLES = 4;

  private final Map<String, List<String>> byKind = new LinkedHashMap<>();

  synchronized void add(String kind, String detail) {
    byKind.computeIfAbsent(kind, first -> new ArrayList<>()).add(now() + " " + detail);
  }

  /** The time of day, to compare with the servers' logs. */
  static LocalTime now() {
    return LocalTime.now().truncatedTo(ChronoUnit.MILLIS);
  }

  synchronized boolean isEmpty() {
    return byKind.isEmpty();
  }

  /** The kinds with their counts, on one line. */
  synchronized String summary() {
    List<String> kinds = new ArrayList<>();
    byKind.forEach((kind, details) -> kinds.add(details.size() + " x " + kind));
    return String.join(", ", kinds);
  }

  @Override
  public synchronized String toString() {
    StringBuilder text = new StringBuilder();
    byKind.forEach(
        (kind, details) -> {
          text.append("%d x %s%n".formatted(details.size(), kind));
          details.stream().limit(MAX_EXAMPLES).forEach(each -> text.append("    " + each + "\n"));
        });
    return text.toString();
  }
}
