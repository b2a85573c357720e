package io.sandrift.server.monitoring.trend;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Predicts when a server or disk will be full, from the rate at which its free space shrinks for
 * any reason. The rate is the median of the slopes between all pairs of readings (Theil-Sen), so
 * that one import or deletion isn't mistaken for a trend. Capacity counts only if it shrinks
 * repeatedly, as when another program fills the disk, and not when a disk is taken away. Pure.
 *
 * @param bytesPerSecond below 0 if space is being freed
 * @param basis the period over which the rate was measured
 */
public record Forecast(long freeBytes, double bytesPerSecond, Duration basis) {
  /** A longer time until full counts as never. */
  static final Duration HORIZON = Duration.ofDays(3650);

  /**
   * A rate is extrapolated for at most this many times its basis: a busy hour says nothing about
   * next week.
   */
  private static final int REACH = 12;

  private static final int MIN_READINGS = 4;

  /** Longer growth may pause and resume, as that of a nightly job does. */
  private static final Duration LONGEST_BURST = Duration.ofHours(3);

  /** Imports and rebuilds fill an empty server fast for up to this long, and then end. */
  private static final Duration FIRST_FILLING = Duration.ofHours(12);

  private record Window(Duration length, Duration step) {}

  private static final List<Window> WINDOWS =
      List.of(
          new Window(Duration.ofDays(7), Duration.ofHours(6)),
          new Window(Duration.ofDays(1), Duration.ofHours(1)),
          new Window(Duration.ofHours(3), Duration.ofMinutes(10)),
          new Window(Duration.ofMinutes(15), Duration.ofMinutes(1)));

  /**
   * Forecasts from the longest window, unless a shorter window reliably predicts an earlier time;
   * empty in the first minutes.
   */
  static Optional<Forecast> of(TrendFile trend, long freeBytes, Instant now) {
    return WINDOWS.stream()
        .flatMap(
            window ->
                fit(trend.read(now.minus(window.length()), now, window.step()), freeBytes).stream())
        .reduce(
            (longer, shorter) ->
                shorter.isReliable() && shorter.bytesPerSecond > longer.bytesPerSecond
                    ? shorter
                    : longer);
  }

  /** Whether the growth may only be the first filling of a space that is under half full. */
  public boolean isTooEarlyFor(Space space) {
    return space.usedBytes() < space.freeBytes() && basis.compareTo(FIRST_FILLING) < 0;
  }

  /** The time until the server is full; empty if it isn't filling. */
  public Optional<Duration> fullIn() {
    return freeBytes < bytesPerSecond * HORIZON.toSeconds()
        ? Optional.of(Duration.ofSeconds(Math.round(freeBytes / bytesPerSecond)))
        : Optional.empty();
  }

  /**
   * Whether the server is filling, and was measured long enough to predict when it will be full.
   */
  boolean isReliable() {
    return fullIn().filter(time -> time.compareTo(basis.multipliedBy(REACH)) <= 0).isPresent();
  }

  private static Optional<Forecast> fit(List<TrendReading> readings, long freeBytes) {
    int count = readings.size();
    if (count < MIN_READINGS) {
      return Optional.empty();
    }
    double[] used = readings.stream().mapToDouble(each -> each.get(Quantity.USED)).toArray();
    long[] seconds = readings.stream().mapToLong(TrendReading::epochSecond).toArray();
    double[] slopes = new double[count * (count - 1) / 2];
    int pair = 0;
    for (int later = 1; later < count; later++) {
      for (int earlier = 0; earlier < later; earlier++) {
        slopes[pair++] = (used[later] - used[earlier]) / (seconds[later] - seconds[earlier]);
      }
    }
    Arrays.sort(slopes);
    double growth = slopes[(slopes.length - 1) / 2];
    // A burst has ended if it has paused for longer than it would have needed to fill the rest.
    int pause = count - 1;
    while (pause > 0 && used[pause - 1] >= used[count - 1]) {
      pause--;
    }
    boolean hasEnded =
        seconds[count - 1] - seconds[0] <= LONGEST_BURST.toSeconds()
            && growth * (seconds[count - 1] - seconds[pause]) > freeBytes;
    return Optional.of(
        new Forecast(
            freeBytes,
            (hasEnded ? 0 : growth) + recurringLoss(readings),
            Duration.ofSeconds(seconds[count - 1] - seconds[0])));
  }

  /**
   * The capacity that is lost each second in every third of the time. One step spans at most two.
   */
  private static double recurringLoss(List<TrendReading> readings) {
    int steps = readings.size() - 1;
    double least = Double.MAX_VALUE;
    for (int third = 0; third < 3; third++) {
      TrendReading before = readings.get(steps * third / 3);
      TrendReading after = readings.get(steps * (third + 1) / 3);
      double lost = before.get(Quantity.CAPACITY) - after.get(Quantity.CAPACITY);
      least = Math.min(least, lost / (after.epochSecond() - before.epochSecond()));
    }
    return Math.max(0, least);
  }
}
