package io.sandrift.load.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("D7")
@Timeout(30)
class DeferralTest {
  private static final Duration PAUSE = Duration.ofMillis(1);

  @ParameterizedTest
  @CsvSource({"1, 12", "3, 12", "4, 6", "7, 4", "10, 3"})
  void theLongerTheLagTheFewerRunsTakePlace(int stretch, int runsOfTwelve) {
    Deferral deferral = new Deferral(() -> stretch);

    assertThat(IntStream.range(0, 12).filter(run -> deferral.isDue()).count())
        .isEqualTo(runsOfTwelve);
  }

  @Test
  void theFirstRunAfterTheLagTakesPlace() {
    AtomicInteger stretch = new AtomicInteger(StretchLevels.MAX);
    Deferral deferral = new Deferral(stretch::get);
    assertThat(deferral.isDue()).isFalse();

    stretch.set(1);

    assertThat(deferral.isDue()).isTrue();
  }

  @Test
  void aWorkerThatLagsDefersEachKindOfRepeatedTask() throws Exception {
    assertThat(periodsUntilRun((worker, task) -> worker.every(PAUSE, task)))
        .isEqualTo(Deferral.MAX_FACTOR);
    assertThat(periodsUntilRun((worker, task) -> worker.atRate(PAUSE, task)))
        .isEqualTo(Deferral.MAX_FACTOR);
    assertThat(
            periodsUntilRun(
                (worker, task) ->
                    worker
                        .whileNeeded(
                            PAUSE,
                            () -> {
                              task.run();
                              return false;
                            })
                        .wake()))
        .isEqualTo(Deferral.MAX_FACTOR);
  }

  @Test
  void aWorkerThatLagsRunsSingleTasksAtOnce() throws Exception {
    assertThat(periodsUntilRun(Worker::execute)).isZero();
  }

  private static int periodsUntilRun(BiConsumer<Worker, Runnable> start) throws Exception {
    AtomicInteger periods = new AtomicInteger();
    CompletableFuture<Integer> atFirstRun = new CompletableFuture<>();
    try (Worker worker =
        new Worker(
            "lagging",
            1,
            () -> {
              periods.incrementAndGet();
              return StretchLevels.MAX;
            })) {
      start.accept(worker, () -> atFirstRun.complete(periods.get()));
      return atFirstRun.get();
    }
  }
}
