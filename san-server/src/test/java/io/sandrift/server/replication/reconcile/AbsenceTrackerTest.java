package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class AbsenceTrackerTest {

  private static final ServerId A = new ServerId("a");
  private static final long LIMIT = AbsenceTracker.RECOVERY_NANOS / 2;

  private final AbsenceTracker absences = new AbsenceTracker(Duration.ofNanos(LIMIT));

  @Test
  void anAbsenceCountsFromTheLastDeparture() {
    absences.overdueAmong(Set.of(A), 0);
    absences.overdueAmong(Set.of(), 1);

    assertThat(absences.overdueAmong(Set.of(A), LIMIT)).isEmpty();
    assertThat(absences.overdueAmong(Set.of(A), 2 * LIMIT)).containsExactly(A);
  }

  @Test
  void stallsAddUpUntilTheServerHasRecovered() {
    assertThat(absences.hasStalledTooLong(A, 0)).isFalse();
    assertThat(absences.hasStalledTooLong(A, LIMIT)).isTrue();
    assertThat(absences.hasStalledTooLong(A, 4 * LIMIT)).isFalse();
  }
}
