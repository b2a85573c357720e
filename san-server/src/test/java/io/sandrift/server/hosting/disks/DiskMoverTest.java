package io.sandrift.server.hosting.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.redundancy.PartitionCopies;
import io.sandrift.volume.redundancy.Report;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DiskMoverTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final Report DISK_LOST = Report.NOTHING.withLost(Set.of(0));

  @Test
  void aStaleCopyIsGivenUpWhileThePrimaryServes() {
    assertThat(canBeRebuilt(Map.of(A, DISK_LOST, B, Report.NOTHING))).isTrue();
  }

  @Test
  void aStaleCopyIsKeptWhileThePrimaryRunsWithoutItsDisk() {
    assertThat(canBeRebuilt(Map.of(A, DISK_LOST, B, DISK_LOST))).isFalse();
    assertThat(canBeRebuilt(Map.of(A, DISK_LOST, B, Report.NOTHING.with(Report.Fault.DISK_FAILED))))
        .isFalse();
  }

  @Test
  void aStaleCopyIsKeptWhileThePrimaryIsEmptyOrSilent() {
    Report empty = new Report(Map.of(0, new Report.Replica(false, 0, false, 0)), 0, 0);

    assertThat(canBeRebuilt(Map.of(A, DISK_LOST, B, empty))).isFalse();
    assertThat(canBeRebuilt(Map.of(A, DISK_LOST))).isFalse();
  }

  private static boolean canBeRebuilt(Map<ServerId, Report> reports) {
    return DiskMover.canBeRebuilt(
        A, new PartitionCopies(0, new PartitionEntry(2, List.of(A, B), List.of(B)), reports));
  }
}
