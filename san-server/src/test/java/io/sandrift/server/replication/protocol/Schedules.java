package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.fail;

import io.sandrift.load.Seeds;
import java.util.Optional;

/**
 * Runs a simulation for each seed, in both cache modes. {@link Seeds} has the options for others,
 * or more.
 */
final class Schedules {
  private static final int COUNT = 120;

  interface Simulation {
    /** Returns what went wrong; with all that happened, if it is recorded. */
    Optional<String> violation(SimulationParameters run);
  }

  private Schedules() {}

  static void assertNoViolation(Simulation simulation) {
    assertNoViolation(simulation, SimulationParameters.Cache.WRITE_THROUGH);
    assertNoViolation(simulation, SimulationParameters.Cache.WRITE_BACK);
  }

  static void assertNoViolation(Simulation simulation, SimulationParameters.Cache cache) {
    Seeds.each(
        COUNT,
        seed -> {
          if (simulation
              .violation(new SimulationParameters(seed, cache, SafetyRule.Book.ALL, false))
              .isPresent()) {
            SimulationParameters recorded =
                new SimulationParameters(seed, cache, SafetyRule.Book.ALL, true);
            fail(
                cache
                    + ": "
                    + simulation.violation(recorded).orElse("it passes when it is recorded"));
          }
        });
  }
}
