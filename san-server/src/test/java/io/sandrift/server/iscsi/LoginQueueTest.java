package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.server.iscsi.LoginQueue.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LoginQueueTest {
  private final LoginQueue queue = new LoginQueue();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final CompletableFuture<Void> first = new CompletableFuture<>();
  private final List<String> begun = new ArrayList<>();

  @BeforeEach
  void takeAllTurns() {
    EmbeddedChannel others = new EmbeddedChannel();
    for (int i = 1; i < LoginWindow.MIN_SIZE; i++) {
      queue.submit(others, Step.ROUTE, CompletableFuture::new);
    }
    channel.freezeTime();
    queue.submit(channel, Step.ROUTE, () -> first);
  }

  @Test
  void loginsThatAreNearlyDoneGoFirstThenTheNewest() {
    submit(Step.ROUTE, "old");
    submit(Step.OPEN, "nearly done");
    submit(Step.ROUTE, "new");
    first.complete(null);
    channel.runPendingTasks();
    assertThat(begun).containsExactly("nearly done", "new", "old");
  }

  @Test
  void aClosedConnectionLeavesTheQueue() {
    CompletableFuture<Boolean> result = submit(Step.ROUTE, "closed");
    channel.close();
    assertThat(result).isCompletedExceptionally();
  }

  @Test
  @ExpectedFault("expected by the test")
  void aStepThatThrowsPassesItsTurnOn() {
    queue.submit(
        channel,
        Step.OPEN,
        () -> {
          throw new IllegalStateException("expected by the test");
        });
    submit(Step.OPEN, "next");
    first.complete(null);
    channel.runPendingTasks();
    assertThat(begun).containsExactly("next");
  }

  @Test
  void aStepThatHangsPassesItsTurnOnOnce() {
    queue.submit(
        channel,
        Step.OPEN,
        () -> {
          begun.add("second");
          return new CompletableFuture<>();
        });
    submit(Step.OPEN, "third");
    channel.advanceTimeBy(LoginQueue.MAX_SLOT_TIME.toMillis(), TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
    channel.runPendingTasks();
    assertThat(begun).containsExactly("second");

    first.complete(null);
    channel.runPendingTasks();
    assertThat(begun).containsExactly("second");
  }

  private CompletableFuture<Boolean> submit(Step step, String name) {
    return queue.submit(channel, step, () -> CompletableFuture.completedFuture(begun.add(name)));
  }
}
