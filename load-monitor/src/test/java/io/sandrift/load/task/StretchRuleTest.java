package io.sandrift.load.task;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class StretchRuleTest {
  private static final long INTERVAL = 200_000_000;

  private final StretchRule rule = new StretchRule();
  private double stolenShare;

  @Test
  void timeThatAHypervisorStealsCountsAsWaiting() {
    stolenShare = 0.9;

    assertThat(after(10, 0)).isEqualTo(9);
  }

  @Test
  void aHypervisorStealsFromTheTimeThatAThreadDoesNotWait() {
    stolenShare = 0.5;

    assertThat(after(10, 0.5)).isEqualTo(3);
  }

  @Test
  void aServerThatIsMerelyBusyKeepsItsTimeouts() {
    assertThat(after(60, 0.55)).isEqualTo(1);
  }

  @Test
  void oneLongWaitStretchesNothing() {
    assertThat(after(0.2, 1)).isEqualTo(1);
  }

  @Test
  void timeoutsGrowBeforeAQueueCanOutlastALease() {
    assertThat(after(0.8, 0.9)).isGreaterThanOrEqualTo(3);
  }

  @Test
  void theFactorHasALimit() {
    assertThat(after(60, 1)).isEqualTo(StretchLevels.MAX);
  }

  @Test
  void theFactorFadesWithinSeconds() {
    after(60, 1);

    assertThat(after(2, 0)).isEqualTo(5);
    assertThat(after(4, 0)).isEqualTo(1);
  }

  private int after(double seconds, double waitingShare) {
    int stretch = 0;
    for (int i = 0; i < Math.round(seconds * 5); i++) {
      stretch = rule.next(INTERVAL, (long) (waitingShare * INTERVAL), stolenShare);
    }
    return stretch;
  }
}
