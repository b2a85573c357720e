package io.sandrift.load.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.fault.ExpectedFault;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("M3")
@Timeout(30)
class OnDemandTaskTest {
  private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1);
  private final AtomicInteger count = new AtomicInteger();
  private OnDemandTask rounds;

  @AfterEach
  void stop() {
    thread.shutdownNow();
  }

  @Test
  void roundsEndWhenNoWorkIsLeft() throws Exception {
    assertThat(roundsOf(() -> count.get() < 3)).isEqualTo(3);
  }

  @Test
  void wakesDuringARoundCauseOneMore() throws Exception {
    assertThat(
            roundsOf(
                () -> {
                  if (count.get() == 1) {
                    rounds.wake();
                    rounds.wake();
                  }
                  return false;
                }))
        .isEqualTo(2);
  }

  @Test
  @ExpectedFault("expected by the test")
  void aRoundThatThrowsIsRepeated() throws Exception {
    assertThat(
            roundsOf(
                () -> {
                  if (count.get() == 1) {
                    throw new IllegalStateException("expected by the test");
                  }
                  return false;
                }))
        .isEqualTo(2);
  }

  private int roundsOf(BooleanSupplier round) throws Exception {
    rounds =
        new Worker(thread)
            .whileNeeded(
                Duration.ZERO,
                () -> {
                  count.incrementAndGet();
                  return round.getAsBoolean();
                });
    rounds.wake();
    boolean isAsleep = false;
    while (!isAsleep) {
      isAsleep = thread.submit(() -> thread.getQueue().isEmpty()).get();
    }
    return count.get();
  }
}
