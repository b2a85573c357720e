package io.sandrift.load.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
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

  @Test
  @Tag("D7")
  void aLongPauseIsRememberedAndAShortOneIsNot() {
    Duration memory = Duration.ofMillis(200);
    pass(Duration.ofMillis(400));
    clock.tick();
    assertThat(clock.hasPausedWithin(memory)).isFalse();

    pass(RunningClock.LONG_PAUSE);
    assertThat(clock.hasPausedWithin(memory)).isTrue();
    clock.tick();
    assertThat(clock.hasPausedWithin(memory)).isTrue();

    pass(memory);
    assertThat(clock.hasPausedWithin(memory)).isFalse();
  }

  private void pass(Duration time) {
    now.addAndGet(time.toNanos());
  }

  private Duration elapsed() {
    return Duration.ofNanos(clock.getAsLong());
  }
}
