package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class ReserveWaitsTest {

  private Instant now = Instant.EPOCH;
  private final ReserveWaits waits = new ReserveWaits(() -> now);

  @Test
  void aSessionLeavesAsSoonAsItsHostHasReleased() {
    waits.mustWait("one", true);

    assertThat(waits.mustWait("one", false)).isFalse();
  }

  @Test
  void aHostThatKeepsItsReserveIsMovedAfterTheTimeout() {
    while (waits.mustWait("one", true) && now.getEpochSecond() < 3600) {
      now = now.plusSeconds(1);
    }

    assertThat(now).isEqualTo(Instant.EPOCH.plus(ReserveWaits.TIMEOUT));
  }

  @Test
  void aLaterDrainWaitsAgain() {
    waits.mustWait("one", true);
    now = now.plusSeconds(3600);

    assertThat(waits.mustWait("one", true)).isTrue();
  }
}
