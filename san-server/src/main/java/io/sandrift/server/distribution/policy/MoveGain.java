package io.sandrift.server.distribution.policy;

import io.sandrift.load.sample.SessionLoad;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A session's throughput, latency and error rate before and after it was moved to another server.
 */
public record MoveGain(Performance before, Performance after) {

  private static final double LESS_THROUGHPUT = 0.8;
  private static final double LONGER = 1.5;
  private static final double MUCH_LONGER = 2;
  private static final double NOTICEABLE_MILLIS = 5;
  private static final double MORE_FAILURES = 0.01;

  /**
   * The performance that a session gets.
   *
   * @param operationsPerSecond commands that succeed
   * @param latencyMillis the time of a command in the server and on the link
   */
  public record Performance(
      double operationsPerSecond, double bytesPerSecond, double latencyMillis, double failedShare) {

    /** The mean over some windows, of which there is at least one. */
    static Performance of(List<SessionLoad> windows) {
      double operations = 0;
      double failures = 0;
      double bytes = 0;
      double outstanding = 0;
      for (SessionLoad window : windows) {
        operations += window.operationsPerSecond();
        failures += window.operationsPerSecond() * window.failedShare();
        bytes += window.bytesPerSecond();
        outstanding += window.outstanding();
      }
      return new Performance(
          (operations - failures) / windows.size(),
          bytes / windows.size(),
          operations <= 0 ? 0 : 1000 * outstanding / operations,
          operations <= 0 ? 0 : failures / operations);
    }

    private void put(String prefix, Map<String, Double> numbers) {
      numbers.put(prefix + ".operationsPerSecond", operationsPerSecond);
      numbers.put(prefix + ".bytesPerSecond", bytesPerSecond);
      numbers.put(prefix + ".latencyMillis", latencyMillis);
      numbers.put(prefix + ".failedShare", failedShare);
    }

    private static Performance from(String prefix, Map<String, Double> numbers) {
      return new Performance(
          numbers.getOrDefault(prefix + ".operationsPerSecond", 0.0),
          numbers.getOrDefault(prefix + ".bytesPerSecond", 0.0),
          numbers.getOrDefault(prefix + ".latencyMillis", 0.0),
          numbers.getOrDefault(prefix + ".failedShare", 0.0));
    }
  }

  /** Whether the session is served worse. A host that merely asks for less doesn't wait longer. */
  public boolean hasHurt() {
    if (Math.abs(after.failedShare() - before.failedShare()) > MORE_FAILURES) {
      return after.failedShare() > before.failedShare();
    }
    boolean getsLess = after.bytesPerSecond() < LESS_THROUGHPUT * before.bytesPerSecond();
    boolean getsMore = LESS_THROUGHPUT * after.bytesPerSecond() > before.bytesPerSecond();
    double was = before.latencyMillis();
    double is = after.latencyMillis();
    return getsLess
        ? is > LONGER * was
        : !getsMore && is > Math.max(MUCH_LONGER * was, was + NOTICEABLE_MILLIS);
  }

  /** Returns a decision's numbers with this gain among them. */
  public Map<String, Double> addedTo(Map<String, Double> numbers) {
    Map<String, Double> all = new TreeMap<>(numbers);
    before.put("before", all);
    after.put("after", all);
    return all;
  }

  /** Reads the gain from a decision's numbers; empty if it has none. */
  public static Optional<MoveGain> in(Map<String, Double> numbers) {
    return numbers.containsKey("after.bytesPerSecond")
        ? Optional.of(
            new MoveGain(Performance.from("before", numbers), Performance.from("after", numbers)))
        : Optional.empty();
  }
}
