package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Old disks and an old ZooKeeper lose nothing; see {@link ReplicaSimulationTest} for the options.
 */
@Tag("S12")
class RestoresSimulationTest {
  private static final long FIRST = Long.getLong("sandrift.seed", 0);
  private static final int SCHEDULES = Integer.getInteger("sandrift.schedules", 240);

  @Test
  void restoredDisksAndCatalogsLoseNothing() {
    for (long seed = FIRST; seed < FIRST + SCHEDULES; seed++) {
      long tried = seed;
      assertThat(ReplicaSimulation.violationWithRestores(seed, SafetyRule.Book.ALL, false))
          .withFailMessage(
              () ->
                  ReplicaSimulation.violationWithRestores(tried, SafetyRule.Book.ALL, true)
                      .orElseThrow())
          .isEmpty();
    }
  }
}
