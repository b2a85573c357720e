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
    Schedules.assertNoViolation(
        (seed, isRecorded) ->
            ReplicaSimulation.violationWithRestores(seed, SafetyRule.Book.ALL, isRecorded));
  }

  @Test
  void movedLostAndRestoredAddedDisksLoseNothing() {
    Schedules.assertNoViolation(
        (seed, isRecorded) ->
            ReplicaSimulation.violationWithDisks(seed, SafetyRule.Book.ALL, isRecorded));
  }
}
