package io.sandrift.server.replication.protocol;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Old disks and an old ZooKeeper lose nothing; see {@link io.sandrift.load.Seeds} for the options.
 */
@Tag("S12")
class RestoresSimulationTest {

  @Test
  void restoredDisksAndCatalogsLoseNothing() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithRestores);
  }

  @Test
  void movedLostAndRestoredAddedDisksLoseNothing() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithDisks);
  }
}
