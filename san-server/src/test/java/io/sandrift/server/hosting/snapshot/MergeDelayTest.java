package io.sandrift.server.hosting.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.space.StoreUsage;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A volume with two snapshots that has grown a little since its last pass. */
@Tag("S12")
class MergeDelayTest {
  private static final StoreUsage HALF_FULL = new StoreUsage(1000, 500, 0);

  private final MergeDelay delay = new MergeDelay();

  @BeforeEach
  void passAndGrow() {
    delay.observe(3, 200);
    delay.passed(0, 100);
    delay.observe(3, 101);
  }

  @Test
  void aReplacedSnapshotWaitsUntilTheLimit() {
    assertThat(mayWait(MergeDelay.MAX_DELAY.toNanos() - 1, HALF_FULL)).isTrue();
    assertThat(mayWait(MergeDelay.MAX_DELAY.toNanos(), HALF_FULL)).isFalse();
  }

  @Test
  void aDeletionWithoutAReplacementDoesNotWait() {
    delay.observe(2, 102);

    assertThat(mayWait(1, HALF_FULL)).isFalse();
  }

  @Test
  void theWaitEndsWhenHostsStopWriting() {
    delay.observe(3, 101);

    assertThat(mayWait(1, HALF_FULL)).isFalse();
  }

  @Test
  void oneFillingDiskEndsTheWait() {
    assertThat(mayWait(1, HALF_FULL, new StoreUsage(1000, 760, 0))).isFalse();
  }

  @Test
  void spaceThatIsStillBeingReclaimedIsNotFree() {
    assertThat(mayWait(1, new StoreUsage(1000, 500, 260))).isFalse();
  }

  @Test
  void aFastWriterEndsTheWaitLongBeforeTheDiskFills() {
    delay.observe(3, 130);
    delay.observe(3, 151);

    assertThat(mayWait(1, HALF_FULL)).isFalse();
  }

  @Test
  void theFirstPassAfterAStartDoesNotWait() {
    MergeDelay fresh = new MergeDelay();
    fresh.observe(3, 1);

    assertThat(fresh.mayWait(1, () -> List.of(HALF_FULL))).isFalse();
  }

  private boolean mayWait(long now, StoreUsage... disks) {
    return delay.mayWait(now, () -> List.of(disks));
  }
}
