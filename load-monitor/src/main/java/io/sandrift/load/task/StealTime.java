package io.sandrift.load.task;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads how much of the time a hypervisor has withheld the processors from this virtual machine.
 * Linux reports that only as "steal" in /proc/stat; a thread's own statistics don't show it. Used
 * by one thread.
 */
final class StealTime {

  /** USER_HZ is 100. */
  private static final long NANOS_PER_TICK = 10_000_000;

  /** The columns user, nice, system, irq and softirq; see proc_stat(5). */
  private static final List<Integer> BUSY_COLUMNS = List.of(1, 2, 3, 6, 7);

  private static final int STEAL_COLUMN = 8;

  /** Sums over all processors. */
  private record Ticks(long busy, long stolen) {}

  private final Path statistics;
  private @Nullable Ticks last;

  StealTime(Path statistics) {
    this.statistics = statistics;
  }

  /**
   * Ends an interval, and returns the stolen share of the time that the processors wanted to run.
   * They count as wanting at least one whole processor, so the wake-ups of an idle machine weigh
   * little. Returns 0 on a system without these figures.
   */
  double nextShare(long intervalNanos) {
    Ticks before = last;
    Ticks now = read();
    last = now;
    if (before == null || now == null || now.stolen <= before.stolen) {
      return 0;
    }
    long stolen = now.stolen - before.stolen;
    long wanted = stolen + Math.max(0, now.busy - before.busy);
    return stolen / Math.max((double) wanted, intervalNanos / (double) NANOS_PER_TICK);
  }

  private @Nullable Ticks read() {
    try (BufferedReader lines = Files.newBufferedReader(statistics, StandardCharsets.ISO_8859_1)) {
      String[] columns = Objects.requireNonNullElse(lines.readLine(), "").split(" +", -1);
      return columns.length <= STEAL_COLUMN
          ? null
          : new Ticks(
              BUSY_COLUMNS.stream().mapToLong(column -> Long.parseLong(columns[column])).sum(),
              Long.parseLong(columns[STEAL_COLUMN]));
    } catch (IOException | NumberFormatException notOnThisSystem) {
      return null;
    }
  }
}
