package io.sandrift.load.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RunningClockTest {

  private final AtomicLong now = new AtomicLong();
  private final RunningClock clock = new RunningClock(now::get);

  @Test
  void itKeepsRealTimeWhileItIsTicked() {
    for (int i = 0; i < 10; i++) {
      pass(Duration.ofMillis(100));
      clock.tick();
    }

    assertThat(elapsed()).isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void aPauseIsLeftOutEvenBeforeTheNextTick() {
    pass(Duration.ofSeconds(2));

    assertThat(elapsed()).isEqualTo(RunningClock.MAX_GAP);
  }

  @Test
  void itContinuesAfterAPause() {
    pass(Duration.ofSeconds(2));
    clock.tick();

    pass(Duration.ofMillis(50));

    assertThat(elapsed()).isEqualTo(RunningClock.MAX_GAP.plusMillis(50));
  }

  private void pass(Duration time) {
    now.addAndGet(time.toNanos());
  }

  private Duration elapsed() {
    return Duration.ofNanos(clock.getAsLong());
  }
}
