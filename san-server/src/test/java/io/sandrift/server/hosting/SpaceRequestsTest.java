package io.sandrift.server.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SpaceRequestsTest {
  private static final List<ServerId> A = List.of(new ServerId("a"));
  private static final List<ServerId> BOTH = List.of(new ServerId("a"), new ServerId("b"));

  private final List<CompletableFuture<Boolean>> questions = new ArrayList<>();
  private final long refused = System.nanoTime();
  private final SpaceRequests requests =
      new SpaceRequests(
          server -> {
            questions.add(new CompletableFuture<>());
            return questions.get(questions.size() - 1);
          });

  @Test
  void aWriteWaitsUntilEveryServerHasDeclinedOrFailed() {
    requests.askFor(BOTH, refused);
    questions.get(0).complete(false);
    questions.get(1).complete(true);
    assertThat(requests.askFor(BOTH, refused)).isTrue();

    questions.get(2).completeExceptionally(new IOException("b is gone"));
    assertThat(requests.askFor(BOTH, refused)).isFalse();
  }

  @Test
  void anAnswerFromBeforeTheRefusalDoesNotCount() {
    requests.askFor(A, refused);
    questions.get(0).complete(false);

    assertThat(requests.askFor(A, System.nanoTime() + 1)).isTrue();
    assertThat(requests.askFor(A, refused)).isFalse();
  }

  @Test
  void waitingWritesShareOneQuestion() {
    requests.askFor(A, refused);
    requests.askFor(A, System.nanoTime());

    assertThat(questions).hasSize(1);
  }
}
