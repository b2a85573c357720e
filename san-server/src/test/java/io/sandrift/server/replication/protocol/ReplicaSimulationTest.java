package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever happens to the servers of a partition, nothing that was acknowledged is lost, and no
 * read goes back.
 *
 * <p>For many more schedules: {@code -Dsandrift.schedules=100000}, and {@code -Dsandrift.seed=N}
 * for where to begin. A failure prints its seed and all that happened.
 */
@Tag("S12")
class ReplicaSimulationTest {

  private static final long FIRST = Long.getLong("sandrift.seed", 0);
  private static final int SCHEDULES = Integer.getInteger("sandrift.schedules", 240);

  @Test
  void noScheduleLosesOrShowsWrongData() {
    for (long seed = FIRST; seed < FIRST + SCHEDULES; seed++) {
      long tried = seed;
      assertThat(ReplicaSimulation.violation(seed, SafetyRule.Book.ALL))
          .withFailMessage(() -> ReplicaSimulation.story(tried, SafetyRule.Book.ALL))
          .isEmpty();
    }
  }

  @Test
  void closingAndResumingReplicasLosesNothing() {
    for (long seed = FIRST; seed < FIRST + SCHEDULES / 2; seed++) {
      long tried = seed;
      assertThat(ReplicaSimulation.violationWithClosings(seed, seed % 2 == 0, false))
          .withFailMessage(
              () ->
                  ReplicaSimulation.violationWithClosings(tried, tried % 2 == 0, true)
                      .orElseThrow())
          .isEmpty();
    }
  }

  @Test
  void powerCutsLoseOnlyWhatWasNotFlushedAndThatIsCounted() {
    for (long seed = FIRST; seed < FIRST + SCHEDULES; seed++) {
      long tried = seed;
      assertThat(ReplicaSimulation.violationWithPowerCuts(seed, SafetyRule.Book.ALL, false))
          .withFailMessage(
              () ->
                  ReplicaSimulation.violationWithPowerCuts(tried, SafetyRule.Book.ALL, true)
                      .orElseThrow())
          .isEmpty();
    }
  }

  @Test
  void newVolumesLoseNothingAndGetAllTheirCopies() {
    for (long seed = FIRST; seed < FIRST + SCHEDULES; seed++) {
      long tried = seed;
      assertThat(ReplicaSimulation.violationOfNewVolume(seed, false))
          .withFailMessage(() -> ReplicaSimulation.violationOfNewVolume(tried, true).orElseThrow())
          .isEmpty();
    }
  }

  @Test
  void readsOfSecondariesShowNoWrongData() {
    for (long seed = FIRST; seed < FIRST + SCHEDULES; seed++) {
      long tried = seed;
      assertThat(ReplicaSimulation.violationWithSecondaryReads(seed, false))
          .withFailMessage(
              () -> ReplicaSimulation.violationWithSecondaryReads(tried, true).orElseThrow())
          .isEmpty();
    }
  }

  @Test
  void closingDoesNotForgetAFailedSync() {
    assertThat(ReplicaSimulation.violationWithClosings(627, false)).isEmpty();
  }
}
