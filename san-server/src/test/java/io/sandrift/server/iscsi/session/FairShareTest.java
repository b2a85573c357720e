package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class FairShareTest {

  private static final long SLOW = 2 * FairShare.SLOW.toNanos();

  private int stretch = 5;
  private int running = 16;
  private final FairShare share = new FairShare(() -> stretch, () -> running);

  @Test
  void aSlowCommandHalvesWhatMayRun() {
    assertThat(share.ended(SLOW)).isTrue();

    running = 8;
    assertThat(share.and(null).delayNanos(512)).isPositive();
    running = 7;
    assertThat(share.and(null).delayNanos(512)).isZero();
  }

  @Test
  void oneCommandMayAlwaysRun() {
    running = 0;

    share.ended(SLOW);

    assertThat(share.and(null).delayNanos(512)).isZero();
  }

  @Test
  void aSlowDiskOnACalmServerLimitsNobody() {
    stretch = 1;

    assertThat(share.ended(SLOW)).isFalse();
    assertThat(share.and(null)).isNull();
  }

  @Test
  void quickCommandsOnALaggingServerAreNotLimited() {
    assertThat(share.ended(1_000_000)).isFalse();
    assertThat(share.and(null)).isNull();
  }

  @Test
  void theLimitEndsSoonAfterTheLag() {
    share.ended(SLOW);
    stretch = 1;

    for (int commands = 0; commands < 24; commands++) {
      share.ended(1_000_000);
    }

    assertThat(share.and(null)).isNull();
  }

  @Test
  void aStuckCommandHoldsNoOtherOnceTheLagHasEnded() {
    share.ended(SLOW);

    stretch = 1;

    assertThat(share.and(null).delayNanos(512)).isZero();
  }

  @Test
  void theVolumesOwnLimitStillApplies() {
    share.ended(SLOW);
    running = 0;

    Throttle both =
        share.and(
            new Throttle() {
              @Override
              public long delayNanos(long bytes) {
                return 7;
              }

              @Override
              public void cancel() {}

              @Override
              public int maxWaiting(long bytes) {
                return 1;
              }
            });

    assertThat(both.delayNanos(512)).isEqualTo(7);
    assertThat(both.maxWaiting(512)).isOne();
  }
}
