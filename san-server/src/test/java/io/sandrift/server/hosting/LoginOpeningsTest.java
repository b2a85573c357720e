package io.sandrift.server.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.iscsi.StillQueuedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class LoginOpeningsTest {
  private final LoginOpenings openings = new LoginOpenings();
  private final CompletableFuture<String> first = new CompletableFuture<>();
  private final CompletableFuture<String> wait = new CompletableFuture<>();

  @Test
  void anOpeningBeginsOnlyWhenTheOneBeforeHasEnded() {
    openings.add(() -> first);
    CompletableFuture<String> second =
        openings.add(() -> CompletableFuture.completedFuture("second"));
    assertThat(second).isNotDone();

    first.completeExceptionally(new TimeoutException());

    assertThat(second).isCompletedWithValue("second");
  }

  @Test
  void aLoginGoesOnWaitingWhileTheQueueMoves() {
    openings.add(() -> first);
    CompletableFuture<String> login = openings.explain(wait);

    openings.moved();
    wait.completeExceptionally(new TimeoutException());

    assertThatThrownBy(login::join).hasCauseInstanceOf(StillQueuedException.class);
  }

  @Test
  void aLoginFailsIfTheQueueStandsStill() {
    openings.add(() -> first);
    CompletableFuture<String> login = openings.explain(wait);

    wait.completeExceptionally(new TimeoutException());

    assertThatThrownBy(login::join).hasCauseInstanceOf(TimeoutException.class);
  }
}
