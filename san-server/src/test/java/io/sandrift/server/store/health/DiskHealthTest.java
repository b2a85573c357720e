package io.sandrift.server.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DiskHealthTest {
  private long nowNanos;
  private boolean hasFailed;
  private final DiskHealth health = new DiskHealth(() -> hasFailed, () -> nowNanos, () -> 1);

  @Test
  void aFailedDiskIsNotWorking() {
    hasFailed = true;

    assertThat(health.isWorking()).isFalse();
  }

  @Test
  void aHangIsLongOnlyAfterItsThreshold() {
    hang();
    pass(DiskHealth.LONG_HANG.minusMillis(1));
    assertThat(health.hasHungForLong()).isFalse();

    pass(Duration.ofMillis(1));

    assertThat(health.hasHungForLong()).isTrue();
  }

  @Test
  void aSecondHangIsTimedFromItsOwnStart() {
    hang();
    pass(DiskHealth.LONG_HANG);
    health.watch().writes.end();
    assertThat(health.isWorking()).isTrue();

    hang();

    assertThat(health.hasHungForLong()).isFalse();
  }

  private void hang() {
    health.watch().writes.begin();
    health.isHung();
    pass(Duration.ofSeconds(2));
    assertThat(health.isHung()).isTrue();
  }

  private void pass(Duration time) {
    nowNanos += time.toNanos();
  }
}
