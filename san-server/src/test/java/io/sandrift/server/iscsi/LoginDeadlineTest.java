package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.server.net.StillQueuedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class LoginDeadlineTest {

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final CompletableFuture<OpenedNexus> opening = new CompletableFuture<>();
  private final AtomicBoolean isReleased = new AtomicBoolean();
  private final OpenedNexus nexus = new OpenedNexus(null, () -> isReleased.set(true));

  @Test
  void aLaggingServerEndsTheWaitBeforeTheTimeout() {
    CompletableFuture<OpenedNexus> result = waitFor14Seconds(true);

    assertThatThrownBy(() -> result.getNow(null)).hasCauseInstanceOf(StillQueuedException.class);
  }

  @Test
  void aNexusThatOpensTooLateIsReleased() {
    waitFor14Seconds(true);

    opening.complete(nexus);
    channel.runPendingTasks();

    assertThat(isReleased).isTrue();
  }

  @Test
  void aCalmServerKeepsWaiting() {
    CompletableFuture<OpenedNexus> result = waitFor14Seconds(false);

    opening.complete(nexus);
    channel.runPendingTasks();

    assertThat(result).isCompletedWithValue(nexus);
    assertThat(isReleased).isFalse();
  }

  private CompletableFuture<OpenedNexus> waitFor14Seconds(boolean isLagging) {
    CompletableFuture<OpenedNexus> result =
        LoginDeadline.limit(
            opening,
            Duration.ofSeconds(60),
            Duration.ofSeconds(60),
            () -> isLagging,
            channel.eventLoop());
    channel.advanceTimeBy(14, TimeUnit.SECONDS);
    channel.runPendingTasks();
    return result;
  }
}
