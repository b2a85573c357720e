package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S2")
class FairShareTest {

  private static final double SPEED = 1_200_000;
  private static final double GREEDY = Double.POSITIVE_INFINITY;
  private static final double STEP_SECONDS = 0.05;

  private final FairShare share = new FairShare(SPEED);

  @Test
  void greedyConnectionsShareWhatTheOthersLeave() {
    sendForTenSeconds(GREEDY, GREEDY, 200_000, 0, 0, 0);

    assertThat(share.bytesPerSecond()).isCloseTo(500_000, withinPercentage(1));
  }

  @Test
  void anIdleLinkSavesNothingUp() {
    sendForTenSeconds(0, 0);

    assertThat(share.bytesPerSecond()).isEqualTo(SPEED);
  }

  @Test
  void aBurstStarvesNoConnection() {
    share.adjust((long) (10 * SPEED), STEP_SECONDS, 12);

    assertThat(share.bytesPerSecond()).isEqualTo(SPEED / 12);
  }

  private void sendForTenSeconds(double... demands) {
    for (int step = 0; step < 10 / STEP_SECONDS; step++) {
      double rate = DoubleStream.of(demands).map(it -> Math.min(it, share.bytesPerSecond())).sum();
      share.adjust(Math.round(rate * STEP_SECONDS), STEP_SECONDS, demands.length);
    }
  }
}
