package io.sandrift.deploy.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the hosts' I/O rate in each interval after the demo has slowed a disk down, and compares
 * it with the rate before.
 */
final class HostRates {

  private static final double GOOD_SHARE = 0.8;
  private static final int STEADY_ROUNDS = 3;

  private final long before;
  private final Duration round;
  private final List<Long> rates = new ArrayList<>();

  HostRates(long before, Duration round) {
    this.before = Math.max(1, before);
    this.round = round;
  }

  void add(long rate) {
    rates.add(rate);
  }

  boolean haveRecovered() {
    return latest().stream().filter(rate -> !isPoor(rate)).count() == STEADY_ROUNDS;
  }

  String conclusion() {
    List<Long> poor = rates.stream().filter(this::isPoor).toList();
    return String.join(
        "\n",
        "What the hosts got, in reads and writes a second:",
        line("before the disk turned slow", List.of(before)),
        poor.isEmpty()
            ? line("during the fault", rates)
            : line("during " + round.multipliedBy(poor.size()).toSeconds() + " slow seconds", poor),
        line(haveRecovered() ? "after that" : "now, and not yet recovered", latest()));
  }

  private boolean isPoor(long rate) {
    return rate < GOOD_SHARE * before;
  }

  private List<Long> latest() {
    return rates.subList(Math.max(0, rates.size() - STEADY_ROUNDS), rates.size());
  }

  private String line(String when, List<Long> some) {
    double mean = some.stream().mapToLong(Long::longValue).average().orElse(0);
    return "  %-28s %4.0f  %3.0f %%".formatted(when, mean, 100 * mean / before);
  }
}
