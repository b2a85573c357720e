package io.sandrift.deploy.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;

/**
 * Detects when a measured I/O rate has stabilised: three intervals in a row have about the same
 * rate. Used by one thread.
 */
final class SteadyRate {

  private static final int STEADY_ROUNDS = 3;
  private static final double MIN_SHARE = 0.85;

  private final int maxRounds;
  private final List<Long> rates = new ArrayList<>();

  /**
   * @param maxRounds after which any rate above 0 counts, since a busy machine never settles
   */
  SteadyRate(int maxRounds) {
    this.maxRounds = maxRounds;
  }

  /** Notes a round, and returns the mean of the last ones if the wait is over. */
  OptionalLong after(long rate) {
    rates.add(rate);
    LongSummaryStatistics last =
        rates.stream()
            .skip(Math.max(0, rates.size() - STEADY_ROUNDS))
            .mapToLong(Long::longValue)
            .summaryStatistics();
    boolean isSteady =
        last.getCount() == STEADY_ROUNDS && last.getMin() >= MIN_SHARE * last.getMax();
    return rate > 0 && (isSteady || rates.size() >= maxRounds)
        ? OptionalLong.of(Math.round(last.getAverage()))
        : OptionalLong.empty();
  }
}
