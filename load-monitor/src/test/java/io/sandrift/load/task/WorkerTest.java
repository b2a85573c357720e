package io.sandrift.load.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.load.fault.FaultHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class WorkerTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final Worker worker = new Worker("tested");
  private final CountDownLatch release = new CountDownLatch(1);
  private final AtomicBoolean ran = new AtomicBoolean();

  @AfterEach
  void stop() {
    worker.close();
    release.countDown();
  }

  @Test
  @ExpectedFault("tasks already wait for worker tested")
  void aFullQueueFailsTheFutureOfAFurtherTask() {
    fillQueue();

    assertThat(worker.submit(() -> ran.set(true))).isCompletedExceptionally();
  }

  @Test
  @ExpectedFault("tasks already wait for worker tested")
  void aFullQueueIsReportedOnceAndLosesNoTaskWithoutAFuture() throws Exception {
    fillQueue();
    long faults = FaultHandler.count();
    CountDownLatch runs = new CountDownLatch(2);

    worker.execute(runs::countDown);
    worker.execute(runs::countDown);
    release.countDown();

    runs.await();
    assertThat(FaultHandler.count()).isEqualTo(faults + 1);
  }

  @Test
  void waitingTasksAndTheirDelayAreCounted() {
    try (Worker late = new Worker("late")) {
      block(late);
      CompletableFuture<?> waiting = late.submit(() -> {});
      long queuedAt = System.nanoTime();
      assertThat(stats("late").queued()).isOne();

      double waited = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - queuedAt) / 1e6;
      release.countDown();
      waiting.join();

      assertThat(stats("late").queued()).isZero();
      assertThat(stats("late").lastDelaySeconds()).isPositive().isGreaterThanOrEqualTo(waited);
    }
  }

  @Test
  void theLastSuccessAndTheLastFailureAreNoted() {
    try (Worker noted = new Worker("noted")) {
      noted.submit(() -> {}).join();
      assertThat(stats("noted").lastSuccessMillis()).isPositive();
      assertThat(stats("noted").lastFailureMillis()).isZero();

      CompletableFuture<?> failing =
          noted.submit(
              () -> {
                throw new IOException("the disk is gone");
              });

      assertThat(failing).failsWithin(LIMIT);
      assertThat(stats("noted").lastFailureMillis()).isPositive();
    }
  }

  private static WorkerStats.Snapshot stats(String name) {
    return WorkerStats.all().stream().filter(each -> each.name().equals(name)).findAny().get();
  }

  private void fillQueue() {
    block(worker);
    for (int i = 0; i < Worker.MAX_QUEUED; i++) {
      worker.execute(() -> {});
    }
  }

  /** Returns once the worker's thread waits for {@link #release}. */
  private void block(Worker blocked) {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    var unused =
        blocked.submit(
            () -> begun.complete(true) && release.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
    begun.join();
  }

  @Test
  @ExpectedFault("expected by the test")
  void repeatedTaskContinuesAfterItThrows() throws Exception {
    CountDownLatch runs = new CountDownLatch(2);

    worker.every(
        Duration.ofMillis(1),
        () -> {
          runs.countDown();
          if (runs.getCount() == 1) {
            throw new IllegalStateException("expected by the test");
          }
        });

    runs.await();
  }

  @Test
  void submittedTaskFailsItsFutureWithWhatItThrew() {
    CompletableFuture<String> result =
        worker.submit(
            () -> {
              throw new IOException("no disk");
            });

    assertThatThrownBy(result::join).hasCauseInstanceOf(IOException.class);
  }

  @Test
  void closeLetsTheRunningTaskEndWithoutAnInterrupt() throws Exception {
    CompletableFuture<Boolean> interrupted = block();

    worker.close();
    release.countDown();

    assertThat(interrupted.get()).isFalse();
  }

  @Test
  void closeDropsQueuedTasksAndFailsTheirFutures() throws Exception {
    block();
    worker.execute(() -> ran.set(true));
    CompletableFuture<String> queued = worker.submit(() -> "late");

    worker.close();
    release.countDown();

    assertThat(worker.awaitEnd(LIMIT)).isTrue();
    assertThat(ran).isFalse();
    assertThatThrownBy(queued::join).hasCauseInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void finishRunsQueuedTasksButDoesNotWaitForDelayedOnes() throws Exception {
    block();
    worker.execute(() -> ran.set(true));
    worker.after(Duration.ofHours(1), () -> {});

    worker.finish();
    release.countDown();

    assertThat(worker.awaitEnd(LIMIT)).isTrue();
    assertThat(ran).isTrue();
  }

  @Test
  void closedWorkerRefusesTasksWithoutThrowing() {
    worker.close();

    assertThat(worker.offer(() -> {})).isFalse();
    assertThat(worker.after(Duration.ZERO, () -> {}).isCancelled()).isTrue();
    assertThat(worker.submit(() -> "late")).isCompletedExceptionally();
  }

  /** Occupies the thread until the release; the future tells whether it was interrupted. */
  private CompletableFuture<Boolean> block() throws InterruptedException {
    CountDownLatch began = new CountDownLatch(1);
    CompletableFuture<Boolean> interrupted =
        worker.submit(
            () -> {
              began.countDown();
              release.await();
              return Thread.interrupted();
            });
    began.await();
    return interrupted;
  }
}
