package io.sandrift.volume.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PartitionCopiesTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final Report DISK_LOST = Report.NOTHING.withLost(Set.of(0));

  @Test
  void aStaleCopyIsGivenUpWhileThePrimaryServes() {
    assertThat(survivesLossOfA(Map.of(A, DISK_LOST, B, Report.NOTHING))).isTrue();
  }

  @Test
  void aStaleCopyIsKeptWhileThePrimaryRunsWithoutItsDisk() {
    assertThat(survivesLossOfA(Map.of(A, DISK_LOST, B, DISK_LOST))).isFalse();
    assertThat(
            survivesLossOfA(Map.of(A, DISK_LOST, B, Report.NOTHING.with(Report.Fault.DISK_FAILED))))
        .isFalse();
  }

  @Test
  void aStaleCopyIsKeptWhileThePrimaryIsEmptyOrSilent() {
    Report empty = new Report(Map.of(0, new Report.Replica(false, 0, false, 0, Set.of())), 0, 0);

    assertThat(survivesLossOfA(Map.of(A, DISK_LOST, B, empty))).isFalse();
    assertThat(survivesLossOfA(Map.of(A, DISK_LOST))).isFalse();
  }

  @Test
  void aCopyThatIsStillInItsSetMayBeTheLastAlthoughAnotherMemberRuns() {
    PartitionEntry entry = new PartitionEntry(2, List.of(A, B), List.of(B, A));

    assertThat(
            new PartitionCopies(0, entry, Map.of(A, DISK_LOST, B, Report.NOTHING))
                .survivesLossOf(A))
        .isFalse();
  }

  private static boolean survivesLossOfA(Map<ServerId, Report> reports) {
    return new PartitionCopies(0, new PartitionEntry(2, List.of(A, B), List.of(B)), reports)
        .survivesLossOf(A);
  }
}
