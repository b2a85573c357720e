package io.sandrift.acceptance.failures;

import io.sandrift.acceptance.Loss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Records each session's longest I/O stall during each server failure, and formats the stalls as a
 * table.
 */
final class IoStallTable {

  /** Which sessions waited, and in which phase. */
  enum Seen {
    AT_SURVIVORS,
    AT_THE_LOST_SERVER,
    AT_ITS_RETURN
  }

  private record Pause(Loss loss, Seen seen, Duration length) {}

  private final List<Pause> pauses = new ArrayList<>();

  /** Takes the sessions' pauses; returns the longest in milliseconds. */
  long take(Loss loss, Seen seen, List<LoadSession> sessions) {
    List<Duration> lengths = sessions.stream().map(LoadSession::takePause).toList();
    lengths.forEach(length -> pauses.add(new Pause(loss, seen, length)));
    return lengths.stream().mapToLong(Duration::toMillis).max().orElse(0);
  }

  @Override
  public String toString() {
    StringBuilder table = new StringBuilder(row("pauses in ms", IoStallTable::words));
    table.append(row("", seen -> "    n median    p99    max"));
    for (Loss loss : Loss.values()) {
      table.append(
          row(words(loss), seen -> figures(pause -> pause.loss() == loss && pause.seen() == seen)));
    }
    return table + row("all", seen -> figures(pause -> pause.seen() == seen));
  }

  private static String row(String title, Function<Seen, String> cell) {
    StringBuilder row = new StringBuilder("%-28s".formatted(title));
    for (Seen seen : Seen.values()) {
      row.append(" | %26s".formatted(cell.apply(seen)));
    }
    return row + "\n";
  }

  private String figures(Predicate<Pause> which) {
    long[] millis =
        pauses.stream()
            .filter(which)
            .mapToLong(pause -> pause.length().toMillis())
            .sorted()
            .toArray();
    return millis.length == 0
        ? "-"
        : "%5d %6d %6d %6d"
            .formatted(
                millis.length,
                percentile(millis, 50),
                percentile(millis, 99),
                percentile(millis, 100));
  }

  private static long percentile(long[] sorted, int percent) {
    return sorted[(sorted.length * percent + 99) / 100 - 1];
  }

  static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
