package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.fail;

import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The seeds that a simulation tries: {@code -Dsandrift.schedules} of them from {@code
 * -Dsandrift.seed} on, and as many again from {@code -Dsandrift.commit.seed} on, which CI derives
 * from the commit.
 */
final class Seeds {
  private static final long FIRST = Long.getLong("sandrift.seed", 0);
  private static final Long OF_COMMIT = Long.getLong("sandrift.commit.seed");
  private static final int SCHEDULES = Integer.getInteger("sandrift.schedules", 240);

  interface Simulation {
    /** Returns what went wrong; with all that happened, if it is recorded. */
    Optional<String> violation(long seed, boolean isRecorded);
  }

  private Seeds() {}

  static void assertNoViolation(Simulation simulation) {
    LongStream seeds = from(FIRST);
    (OF_COMMIT == null ? seeds : LongStream.concat(seeds, from(OF_COMMIT)))
        .forEach(seed -> assertNoViolation(simulation, seed));
  }

  private static LongStream from(long first) {
    return LongStream.range(first, first + SCHEDULES);
  }

  private static void assertNoViolation(Simulation simulation, long seed) {
    String repeat = "repeat it with -Dsandrift.seed=" + seed + " -Dsandrift.schedules=1\n";
    try {
      if (simulation.violation(seed, false).isPresent()) {
        fail(repeat + simulation.violation(seed, true).orElse("it passes when it is recorded"));
      }
    } catch (RuntimeException e) {
      fail(repeat, e);
    }
  }
}
