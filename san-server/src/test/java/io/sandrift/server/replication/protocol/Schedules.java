package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.fail;

import io.sandrift.load.Seeds;
import java.util.Optional;

/** Runs a simulation once for each seed. {@link Seeds} has the options for others, or more. */
final class Schedules {
  private static final int COUNT = 240;

  interface Simulation {
    /** Returns what went wrong; with all that happened, if it is recorded. */
    Optional<String> violation(long seed, boolean isRecorded);
  }

  private Schedules() {}

  static void assertNoViolation(Simulation simulation) {
    Seeds.each(
        COUNT,
        seed -> {
          if (simulation.violation(seed, false).isPresent()) {
            fail(simulation.violation(seed, true).orElse("it passes when it is recorded"));
          }
        });
  }
}
