package io.sandrift.server.replication.protocol;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever happens to the servers of a partition, nothing that was acknowledged is lost, and no
 * read goes back.
 *
 * <p>{@link io.sandrift.load.Seeds} has the options for more schedules. A failure prints its seed
 * and all that happened.
 */
@Tag("S12")
class ReplicaSimulationTest {

  @Test
  void noScheduleLosesOrShowsWrongData() {
    Schedules.assertNoViolation(ReplicaSimulation::violation);
  }

  @Test
  void closingAndResumingReplicasLosesNothing() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithClosings);
  }

  @Test
  void powerCutsLoseOnlyWhatWasNotFlushedAndThatIsCounted() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithPowerCuts);
  }

  @Test
  void noLossIsMissedWhileCacheMarksComeAndGo() {
    Schedules.assertNoViolation(
        ReplicaSimulation::violationWithPowerCuts, SimulationParameters.Cache.CHANGING);
  }

  @Test
  void newVolumesLoseNothingAndGetAllTheirCopies() {
    Schedules.assertNoViolation(ReplicaSimulation::violationOfNewVolume);
  }

  @Test
  void readsOfSecondariesShowNoWrongData() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithSecondaryReads);
  }

  @Test
  @Tag("D7")
  void stretchedTimeoutsLoseNothing() {
    Schedules.assertNoViolation(ReplicaSimulation::violationUnderOverload);
  }

  @Test
  void slowLinksLoseNothing() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithSlowLinks);
  }

  @Test
  void aDurableWriteIsOnTheDiskOfEveryMember() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithDurableWrites);
  }
}
