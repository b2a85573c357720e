package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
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
    Schedules.assertNoViolation(
        (seed, isRecorded) ->
            isRecorded
                ? Optional.of(ReplicaSimulation.story(seed, SafetyRule.Book.ALL))
                : ReplicaSimulation.violation(seed, SafetyRule.Book.ALL));
  }

  @Test
  void closingAndResumingReplicasLosesNothing() {
    Schedules.assertNoViolation(
        (seed, isRecorded) ->
            ReplicaSimulation.violationWithClosings(seed, seed % 2 == 0, isRecorded));
  }

  @Test
  void powerCutsLoseOnlyWhatWasNotFlushedAndThatIsCounted() {
    Schedules.assertNoViolation(
        (seed, isRecorded) ->
            ReplicaSimulation.violationWithPowerCuts(seed, SafetyRule.Book.ALL, isRecorded));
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
  void aPrimaryWhoseSyncHasFailedMayDropAMemberAndLosePower() {
    assertThat(ReplicaSimulation.violationWithSecondaryReads(173205080756937L, false)).isEmpty();
  }

  @Test
  void slowLinksLoseNothing() {
    Schedules.assertNoViolation(ReplicaSimulation::violationWithSlowLinks);
  }

  @Test
  void closingDoesNotForgetAFailedSync() {
    assertThat(ReplicaSimulation.violationWithClosings(627, false)).isEmpty();
  }

  @Test
  void aDurableWriteIsOnTheDiskOfEveryMember() {
    Schedules.assertNoViolation(
        (seed, isRecorded) ->
            ReplicaSimulation.violationWithDurableWrites(seed, SafetyRule.Book.ALL, isRecorded));
  }
}
