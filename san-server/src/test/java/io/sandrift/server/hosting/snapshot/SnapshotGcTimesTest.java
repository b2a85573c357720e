package io.sandrift.server.hosting.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class SnapshotGcTimesTest {
  private static final VolumeId ID = VolumeId.random();
  private static final long SOON = SnapshotGcTimes.FOLLOW_UP.toNanos();
  private final SnapshotGcTimes times = new SnapshotGcTimes();

  @Test
  void aStartBringsAPass() {
    assertThat(times.isDue(lineage(0), 0, 0)).isTrue();
  }

  @Test
  void aDeletionBringsAPassAtOnce() {
    settle(true);
    assertThat(times.isDue(lineage(2), 0, SOON + 1)).isTrue();
  }

  @Test
  void aCompleteFollowUpBringsRest() {
    settle(true);
    assertThat(times.isDue(lineage(1), 0, 9 * SOON)).isFalse();
  }

  @Test
  void incompletePassIsRetriedSoon() {
    settle(false);
    assertThat(times.isDue(lineage(1), 0, 2 * SOON)).isTrue();
  }

  @Test
  void aChangedMapBringsAPassSoon() {
    settle(true);
    assertThat(times.isDue(lineage(1), 1, 2 * SOON)).isFalse();
    assertThat(times.isDue(lineage(1), 1, 3 * SOON)).isTrue();
  }

  /** The pass after one deletion, and its follow-up. */
  private void settle(boolean isComplete) {
    for (long now : new long[] {0, SOON}) {
      assertThat(times.isDue(lineage(1), 0, now)).isTrue();
      times.passed(isComplete, now);
    }
  }

  private static Lineage lineage(int deleted) {
    return new Lineage(
        ID,
        0,
        1 + deleted,
        List.of(new Branch(0, 0, ID)),
        List.of(
            new SnapshotPoint(
                1,
                0,
                ID,
                "kept",
                Instant.EPOCH,
                1 << 20,
                SnapshotPoint.State.READY,
                false,
                "",
                0)));
  }
}
