package io.sandrift.server.hosting.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class UnresponsiveServersTest implements PeerCalls {

  private static final ServerId SELF = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final Set<ServerId> ALL = Set.of(SELF, B, C);

  private final Map<ServerId, Reason> failures = new HashMap<>();
  private final List<ServerId> asked = new ArrayList<>();
  private long now;
  private final UnresponsiveServers unresponsive = new UnresponsiveServers(SELF, this, () -> now);

  @ParameterizedTest
  @CsvSource({"UNREACHABLE, true", "NO_ANSWER, true", "UNKNOWN_TOPIC, false"})
  void onlyAServerThatSaysNothingIsSilent(Reason reason, boolean isSilent) {
    failures.put(C, reason);

    assertThat(unresponsive.silent(ALL)).isEqualTo(isSilent ? Set.of(C) : Set.of());
  }

  @Test
  void serverThatGetsNoAnswersReportsNoServerAsSilent() {
    failures.put(B, Reason.NO_ANSWER);
    failures.put(C, Reason.UNREACHABLE);

    assertThat(unresponsive.silent(ALL)).isEmpty();
  }

  @Test
  void theOnlyOtherServerCanBeSilent() {
    failures.put(B, Reason.UNREACHABLE);

    assertThat(unresponsive.silent(Set.of(SELF, B))).containsExactly(B);
  }

  @Test
  void questionsInARowAreAskedOnce() {
    unresponsive.silent(ALL);
    unresponsive.silent(ALL);

    assertThat(asked).containsExactlyInAnyOrder(B, C);
  }

  @Test
  void aDeathAfterAnAnswerIsNoticed() {
    unresponsive.silent(ALL);
    failures.put(C, Reason.UNREACHABLE);
    now += UnresponsiveServers.RESULT_TTL.toNanos();

    assertThat(unresponsive.silent(ALL)).containsExactly(C);
  }

  @Test
  void aSilentServerIsNotWaitedForAgainAtOnce() {
    failures.put(C, Reason.NO_ANSWER);
    unresponsive.silent(ALL);
    now += UnresponsiveServers.RESULT_TTL.toNanos();

    assertThat(unresponsive.silent(ALL)).containsExactly(C);
    assertThat(Collections.frequency(asked, C)).isOne();
  }

  @Test
  void returningServerIsNoLongerSilent() {
    failures.put(C, Reason.UNREACHABLE);
    unresponsive.silent(ALL);
    failures.clear();
    now += UnresponsiveServers.RESULT_TTL.toNanos();

    assertThat(unresponsive.silent(ALL)).isEmpty();
  }

  @Override
  public CompletableFuture<byte[]> call(
      ServerId server, String topic, byte[] request, Duration deadline) {
    asked.add(server);
    Reason failure = failures.get(server);
    now += failure == Reason.NO_ANSWER ? deadline.toNanos() : 0;
    return failure == null
        ? CompletableFuture.completedFuture(request)
        : CompletableFuture.<byte[]>failedFuture(new PeerException(failure, "")).copy();
  }

  @Override
  public void serve(String topic, Handler handler) {
    throw new UnsupportedOperationException();
  }
}
