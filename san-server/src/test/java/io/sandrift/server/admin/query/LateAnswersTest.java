package io.sandrift.server.admin.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.MemoryPeers;
import io.sandrift.server.net.peer.Topic;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An admin request waits as long as its calls do, whose timeouts stretch under overload. */
@Tag("D7")
class LateAnswersTest {
  private static final ServerId A = new ServerId("a");
  private static final String LATE = "late";
  private static final Topic<String, String> TOPIC =
      PeerQueries.topic("admin.late", String.class, String.class);

  @Test
  void aQuestionToDistributionOutlastsItsStretchedCalls() {
    Duration stretchedCall = Duration.ofSeconds(30);
    CompletableFuture<Boolean> question =
        new CompletableFuture<>() {
          @Override
          public Boolean get(long timeout, TimeUnit unit) {
            return unit.toMillis(timeout) > stretchedCall.toMillis();
          }
        };

    assertThat(DistributionCalls.answerTo(question)).isTrue();
  }

  @Test
  void aQuestionToOneServerLeavesTheTimeoutToItsCall() {
    try (MemoryPeers peers = new MemoryPeers(any -> true);
        PeerQueries questions = new PeerQueries(peers.at(A))) {
      questions.serve(
          TOPIC,
          (from, question) ->
              new CompletableFuture<String>()
                  .completeOnTimeout(LATE, 200, TimeUnit.MILLISECONDS)
                  .join());

      assertThat(questions.ask(A, TOPIC, LATE, Duration.ofMillis(1))).isEqualTo(LATE);
    }
  }
}
