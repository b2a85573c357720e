package io.sandrift.server.hosting.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DiskServiceTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");

  @Test
  void aCopyThatIsStillInItsSetMayBeTheLastAlthoughAnotherMemberRuns() {
    assertThat(
            DiskService.mayBeLastCopy(
                A, new PartitionEntry(2, List.of(A, B), List.of(B, A)), Set.of(B)))
        .isTrue();
  }

  @Test
  void aStaleCopyIsDispensableOnlyWhileAMemberRuns() {
    PartitionEntry entry = new PartitionEntry(2, List.of(A, B), List.of(B));

    assertThat(DiskService.mayBeLastCopy(A, entry, Set.of(B))).isFalse();
    assertThat(DiskService.mayBeLastCopy(A, entry, Set.of())).isTrue();
  }
}
