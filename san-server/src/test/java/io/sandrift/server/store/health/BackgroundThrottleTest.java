package io.sandrift.server.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class BackgroundThrottleTest {
  private static final long MILLI = 1_000_000;

  private final DiskMeter meter = new DiskMeter();
  private final BackgroundThrottle pace = new BackgroundThrottle(meter);
  private final long began = System.nanoTime();

  @Test
  void anIdleDiskNeedsNoRest() {
    assertThat(pace.pauseAfter(began, began + 5 * MILLI)).isZero();
  }

  @Test
  void aBusyDiskIsLeftToItsHostsUntilTheyHavePausedForASecond() {
    meter.wrote(4096);
    assertThat(pace.pauseAfter(began, began + 5 * MILLI)).isEqualTo(10 * MILLI);
    assertThat(pace.pauseAfter(began + 900 * MILLI, began + 901 * MILLI)).isEqualTo(2 * MILLI);
    assertThat(pace.pauseAfter(began + 1100 * MILLI, began + 1101 * MILLI)).isZero();
  }
}
