package io.sandrift.volume.backup.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RequestWindowTest {

  private int open;
  private int most;

  private int mostAtOnce(Duration roundTrip) {
    most = 0;
    try (RequestWindow window = new RequestWindow(Runnable::run, roundTrip)) {
      for (int i = 0; i < 500; i++) {
        window.submit(() -> most = Math.max(most, ++open), any -> open--);
      }
      window.drain();
    }
    return most;
  }

  @Test
  void aNearTargetGetsSixRequestsAtOnce() {
    assertThat(mostAtOnce(Duration.ZERO)).isEqualTo(6);
  }

  @Test
  void aDistantTargetGetsMoreAndLeavesThemToTheNextWindow() {
    int first = mostAtOnce(Duration.ofMinutes(1));

    assertThat(first).isBetween(12, RequestWindow.MAX_TASKS);
    for (int i = 0; i < 20; i++) {
      assertThat(mostAtOnce(Duration.ofMinutes(1))).isEqualTo(first);
    }
  }
}
