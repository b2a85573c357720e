package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D2")
class SpeedProbeTest {
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Duration LONG = Duration.ofHours(1);

  private final AtomicLong done = new AtomicLong();
  private volatile boolean isDisturbed;
  private final SpeedProbe.Workload counting =
      (lane, takesAStep) -> {
        while (takesAStep.getAsBoolean()) {
          done.incrementAndGet();
        }
      };

  @Test
  void aFastPartGetsOnlySoManySteps() throws Exception {
    SpeedProbe<Long> probe = new SpeedProbe<>(LONG, 500);

    run(probe, counting);

    assertThat(probe.result().after()).isEqualTo(500);
  }

  @Test
  void aRepeatedOrderBeginsNoSecondProbe() throws Exception {
    SpeedProbe<Long> probe = new SpeedProbe<>(LONG, 500);
    run(probe, counting);

    run(probe, counting);

    assertThat(done).hasValue(500);
  }

  @Test
  void aPartThatTookAllItsStepsRestsLongerThanOneThatTookFew() throws Exception {
    SpeedProbe<Long> fast = new SpeedProbe<>(SHORT, 1);
    SpeedProbe<Long> slow = new SpeedProbe<>(SHORT, 500);
    run(slow, (lane, takesAStep) -> {});
    await().until(() -> hasRun(fast, counting) && done.get() == 1);
    await().until(() -> fast.result().age() > 0.2);

    await().until(() -> hasRun(slow, (lane, takesAStep) -> {}));

    assertThat(hasRun(fast, counting)).isFalse();
  }

  @Test
  void aPartThatHangsGetsAResultAndNoMoreThreads() throws Exception {
    SpeedProbe<Long> probe = new SpeedProbe<>(SHORT, 500);
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    try {
      assertThat(hasRun(probe, (lane, takesAStep) -> released.join())).isTrue();
      await().until(() -> probe.result().age() > 0.2);

      assertThat(hasRun(probe, counting)).isFalse();
    } finally {
      released.complete(true);
    }
  }

  @Test
  void aProbeThatFailsSaysNothingOfTheSpeed() throws Exception {
    SpeedProbe<Long> probe = new SpeedProbe<>(LONG, 500);

    run(
        probe,
        (lane, takesAStep) -> {
          throw new IOException("no space left on device");
        });

    assertThat(probe.result()).isNull();
  }

  @Test
  @Tag("D7")
  void aProbeSaysWhetherItWasDisturbed() throws Exception {
    SpeedProbe<Long> calm = new SpeedProbe<>(LONG, 500);
    SpeedProbe<Long> disturbed = new SpeedProbe<>(LONG, 500);

    run(calm, counting);
    isDisturbed = true;
    run(disturbed, counting);

    assertThat(calm.result().wasDisturbed()).isFalse();
    assertThat(disturbed.result().wasDisturbed()).isTrue();
  }

  private boolean hasRun(SpeedProbe<Long> probe, SpeedProbe.Workload exercise) throws Exception {
    SpeedProbe.Result<Long> before = probe.result();
    run(probe, exercise);
    return probe.result() != before;
  }

  private void run(SpeedProbe<Long> probe, SpeedProbe.Workload exercise) throws Exception {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    probe.begin(exercise, done::get, () -> isDisturbed, () -> ended.complete(true));
    ended.get(1, TimeUnit.MINUTES);
  }
}
