package io.sandrift.server.hosting.isolation;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.path.PathFault;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Four servers on a network whose calls arrive at once, fail at once, or wait for a pause's end.
 */
@Tag("S12")
class SplitWatchTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final ServerId D = new ServerId("d");
  private static final Set<ServerId> ALL = Set.of(A, B, C, D);

  /** As many rounds as fit in three seconds. */
  private static final int SOON = (int) Duration.ofSeconds(3).dividedBy(Isolation.ROUND);

  private final Map<ServerId, SplitWatch> watches = new TreeMap<>();
  private final Map<ServerId, Map<String, PeerCalls.Handler>> handlers = new HashMap<>();
  private final Set<List<ServerId>> blocked = new HashSet<>();
  private final Map<ServerId, CompletableFuture<Void>> pauses = new HashMap<>();

  private final Map<ServerId, PeerRpc.Handler<SplitWatch.Word, SplitRule.Standing>> readers =
      new HashMap<>();
  private final Set<ServerId> withSmallMtu = new HashSet<>();
  private Set<ServerId> registered = ALL;
  private boolean flaps;
  private volatile boolean isConnected = true;
  private final Set<ServerId> withoutZooKeeper = new HashSet<>();

  @BeforeEach
  void start() {
    for (ServerId id : ALL) {
      Calls calls = new Calls(id);
      calls.serve(PeerProbes.PING.name(), (from, request) -> completedFuture(request));
      watches.put(
          id,
          new SplitWatch(
              id,
              () -> registered,
              calls,
              new SharedNotes(id),
              () -> isConnected,
              () -> flaps,
              () -> withSmallMtu.contains(id) ? 1 : 0));
      watches.get(id).answer();
    }
  }

  @Test
  void oneOfTwoSplitServersStepsAsideAndReturnsWithTheLink() {
    cut(A, B);
    assertThat(asideAfter(SOON)).containsExactly(B);

    blocked.clear();

    assertThat(asideAfter(SOON)).isEmpty();
  }

  @Test
  void onlyTheOneThatStaysMayRemoveTheOtherAtOnce() {
    cut(A, B);

    assertThat(watches.get(B).beforeRemoving(A)).isNotDone();
    assertThat(watches.get(A).beforeRemoving(B)).isDone();
  }

  @Test
  void aDeadServerMayBeRemovedAtOnceAndNobodyStepsAside() {
    List.of(B, C, D).forEach(other -> cut(A, other));

    assertThat(watches.get(B).beforeRemoving(A)).isDone();
    assertThat(asideAfter(SOON)).isEmpty();
  }

  @Test
  void aServerThatAnswersMayBeRemovedAtOnce() {
    assertThat(watches.get(B).beforeRemoving(A)).isDone();
  }

  @Test
  void aServerThatMostOthersCannotCallStepsAsideAlone() {
    blocked.addAll(List.of(List.of(B, A), List.of(C, A)));

    assertThat(asideAfter(SOON)).containsExactly(A);
  }

  @Test
  void aServerThatStallsAgainAndAgainMakesNobodyStepAside() {
    for (int stall = 0; stall < 10; stall++) {
      pauses.put(A, new CompletableFuture<>());
      asideAfter(SOON);
      pauses.remove(A).complete(null);

      assertThat(asideAfter(1)).isEmpty();
    }
  }

  @Test
  void aServerWhosePortDropsLargeFramesStepsAsideAndSaysWhy() {
    withSmallMtu.add(A);

    assertThat(asideAfter(SOON)).containsExactly(A);
    assertThat(watches.get(B).faults()).isEqualTo(Map.of(A, PathFault.LARGE_FRAMES));
    assertThat(watches.get(A).hasYieldedTo(B)).isTrue();
  }

  @Test
  void aPairSettlesItsSplitThroughZooKeeper() {
    splitPair();

    assertThat(watches.get(B).beforeRemoving(A)).isNotDone();
    assertThat(asideAfter(SOON)).containsExactly(B);
  }

  @Test
  void ofAPairTheOneThatHasThePartitionsStays() {
    splitPair();
    watches.get(A).noteCopies(() -> true, () -> true);

    assertThat(asideAfter(SOON)).containsExactly(A);
  }

  @Test
  void ofAPairTheOneWhoseHostsMissLargeFramesStepsAside() {
    splitPair();
    withSmallMtu.add(A);
    watches.get(A).noteCopies(() -> false, () -> true);

    assertThat(asideAfter(SOON)).containsExactly(A);
  }

  @Test
  void ofAPairOnlyTheFirstToReachZooKeeperGoesOn() {
    splitPair();
    withoutZooKeeper.add(A);
    CompletableFuture<?> late = watches.get(A).beforeRemoving(B);
    assertThat(watches.get(B).beforeRemoving(A)).succeedsWithin(Duration.ofSeconds(30));

    withoutZooKeeper.clear();

    assertThat(asideAfter(SOON)).containsExactly(A);
    assertThat(late).isNotDone();
  }

  @Test
  void theSurvivorOfAPairStays() {
    splitPair();
    pauses.put(A, new CompletableFuture<>());

    assertThat(asideAfter(SOON)).isEmpty();
    assertThat(watches.get(B).beforeRemoving(A)).succeedsWithin(Duration.ofSeconds(30));
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, true, true",
    "false, true, true, false",
    "true, false, true, false",
    "true, true, false, false"
  })
  void aFlappingLinkKeepsOutOnlyCopiesThatAreOutAndSpare(
      boolean isFlapping, boolean isBehind, boolean isSpare, boolean staysOut) {
    flaps = isFlapping;

    watches.get(A).noteCopies(() -> isBehind, () -> isSpare);

    assertThat(watches.get(A).standsAside()).isEqualTo(staysOut);
  }

  @ParameterizedTest
  @CsvSource({"10, 0, true", "10, 2, true", "10, 10, false", "40, 0, false"})
  void behindAFlappingLinkCopiesStayOutUntilTheMapsAreReadAgain(
      int roundsWithoutZooKeeper, int roundsSince, boolean staysOut) {
    flaps = true;

    for (int round = 0; round < roundsWithoutZooKeeper + roundsSince; round++) {
      isConnected = round >= roundsWithoutZooKeeper;
      watches.get(A).noteCopies(() -> false, () -> true);
    }

    assertThat(watches.get(A).standsAside()).isEqualTo(staysOut);
  }

  @Test
  void anElectionKeepsNeitherOfAFlappingPairOut() {
    registered = Set.of(A, B);
    flaps = true;
    isConnected = false;

    watches.get(A).noteCopies(() -> false, () -> true);

    assertThat(watches.get(A).standsAside()).isFalse();
  }

  private void splitPair() {
    registered = Set.of(A, B);
    watches.keySet().retainAll(registered);
    cut(A, B);
  }

  private void cut(ServerId one, ServerId other) {
    blocked.addAll(List.of(List.of(one, other), List.of(other, one)));
  }

  private List<ServerId> asideAfter(int rounds) {
    for (int round = 0; round < rounds; round++) {
      watches.forEach(
          (id, watch) -> {
            if (!pauses.containsKey(id)) {
              watch.nextRound(true);
            }
          });
    }
    List<ServerId> aside = new ArrayList<>(watches.keySet());
    aside.removeIf(id -> !watches.get(id).standsAside());
    return aside;
  }

  private final class Calls implements PeerCalls {
    private final ServerId self;

    Calls(ServerId self) {
      this.self = self;
    }

    @Override
    public CompletableFuture<byte[]> call(
        ServerId server, String topic, byte[] request, Duration deadline) {
      if (blocked.contains(List.of(self, server))
          || (request.length > 1500
              && (withSmallMtu.contains(self) || withSmallMtu.contains(server)))) {
        return CompletableFuture.failedFuture(
            new PeerException(PeerException.Reason.UNREACHABLE, "cut"));
      }
      return pauses
          .getOrDefault(server, completedFuture(null))
          .thenCompose(awake -> handlers.get(server).get(topic).handle(self, request));
    }

    @Override
    public void serve(String topic, Handler handler) {
      handlers.computeIfAbsent(self, first -> new HashMap<>()).put(topic, handler);
    }
  }

  private final class SharedNotes implements SplitWatch.Relay {
    private final ServerId self;

    SharedNotes(ServerId self) {
      this.self = self;
    }

    @Override
    public void serve(PeerRpc.Handler<SplitWatch.Word, SplitRule.Standing> handler) {
      readers.put(self, handler);
    }

    @Override
    public CompletableFuture<SplitRule.Standing> ask(
        SplitWatch.Word word, Duration limit, Runnable onSent) {
      if (withoutZooKeeper.contains(self)) {
        return new CompletableFuture<>();
      }
      onSent.run();
      if (withoutZooKeeper.contains(new ServerId(word.server()))) {
        return new CompletableFuture<>();
      }
      return readers.get(new ServerId(word.server())).answer(self, word);
    }
  }
}
