package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.health.DiskMeter;
import io.sandrift.server.store.health.DiskMeter.Kind;
import io.sandrift.server.store.health.DiskMeter.Waits;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.balance.ServerReport.Work;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test looks at one second. */
@Tag("D2")
class DiskCountsTest {
  private static final long SECOND = 1_000_000_000;
  private static final Waits NONE = new Waits(0, 0, 0);
  private static final DiskMeter.Totals ZERO = totals(0, NONE, NONE, NONE, 0);

  /** Two at a time, for half a second each. */
  private static final Waits SLOW = new Waits(SECOND, 2 * SECOND, 4);

  private static final Waits QUICK = new Waits(SECOND * 6 / 10, SECOND, 5000);

  @Test
  void quickReadsAndWritesDoNotHideSlowSyncs() {
    assertThat(activity(totals(SECOND, QUICK, QUICK, SLOW, 5000)))
        .isEqualTo(new Activity(1, 500, 4, 0));
  }

  @Test
  void quickSyncsDoNotHideSlowReads() {
    assertThat(activity(totals(SECOND, SLOW, NONE, QUICK, 5000)))
        .isEqualTo(new Activity(1, 500, 4, 0));
  }

  @Test
  void oneLongSyncDoesNotSpeakForADiskThatIsBusyWithQuickReads() {
    Waits one = new Waits(SECOND / 10, SECOND / 10, 1);

    assertThat(activity(totals(SECOND, QUICK, NONE, one, 1)).waitMillis()).isLessThan(1);
  }

  @Test
  void requestsThatNeverEndCountAsWaiting() {
    Waits stuck = new Waits(SECOND, SECOND, 0);

    assertThat(activity(totals(SECOND, NONE, NONE, stuck, 0)).waitMillis()).isEqualTo(1000);
  }

  @Test
  void aDevicesOwnCountersSayWhatAProbeFound() {
    DiskCounts after =
        new DiskCounts(
            totals(SECOND, NONE, NONE, SLOW, 900),
            totals(SECOND, new Waits(1, 1, 2), NONE, SLOW, 0),
            List.of(12L, 12L, 16L, 15L));

    Speed speed = after.speedSince(new DiskCounts(ZERO, ZERO, List.of(10L, 10L, 10L, 10L)), 1, 0);

    assertThat(speed.rate()).isEqualTo(6);
    assertThat(speed.work()).isEqualTo(new Work(1, 4, false, 2, 6, 900, 7));
  }

  @Test
  void aDeviceThatHasGoneLeavesTheStoresCounters() {
    DiskCounts after = new DiskCounts(totals(SECOND, NONE, NONE, SLOW, 900), ZERO, List.of());

    Activity activity = after.activitySince(new DiskCounts(ZERO, ZERO, List.of(1L, 1L, 1L, 1L)), 0);

    assertThat(activity.accesses()).isEqualTo(4);
  }

  private static Activity activity(DiskMeter.Totals store) {
    return new DiskCounts(store, ZERO, List.of())
        .activitySince(new DiskCounts(ZERO, ZERO, List.of()), 0);
  }

  private static DiskMeter.Totals totals(
      long at, Waits reads, Waits writes, Waits syncs, long written) {
    Waits all =
        new Waits(
            at,
            reads.waitedNanos() + writes.waitedNanos() + syncs.waitedNanos(),
            reads.requests() + writes.requests() + syncs.requests());
    return new DiskMeter.Totals(
        at,
        all,
        Map.of(Kind.READ, reads, Kind.WRITE, writes, Kind.SYNC, syncs),
        0,
        written * DiskMeter.ACCESS_BYTES);
  }
}
