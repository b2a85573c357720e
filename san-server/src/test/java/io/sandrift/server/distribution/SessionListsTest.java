package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sessions alternate between servers a and b; c is silent. */
@Tag("S11")
class SessionListsTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final int SESSIONS = 2 * SessionLists.MAX_SESSIONS_PER_RESPONSE + 100;

  private final Map<ServerId, PeerCalls.Handler> handlers = new HashMap<>();
  private final List<Integer> answerSizes = new ArrayList<>();
  private SessionLists lists;

  @BeforeEach
  void start() {
    for (ServerId server : List.of(B, A)) {
      lists = new SessionLists(() -> List.of(A, B, C), rpc(server));
      List<SessionInfo> own = sessionsAt(server);
      lists.serve(id -> CompletableFuture.completedFuture(own));
    }
  }

  @Test
  void eachServerSendsOnlyWhatThePageCanNeed() {
    SessionPage page = lists.page(query("", "-since"), "", 1, 2).join();

    assertThat(ids(page)).containsExactly("s2098", "s2097");
    assertThat(page.total()).isEqualTo(SESSIONS);
    assertThat(page.silent()).containsExactly(C);
    assertThat(answerSizes).containsExactly(4, 4);
  }

  @Test
  void sessionsThatExceedOneAnswerAreFetchedInSeveral() {
    assertThat(lists.listAll(SessionQuery.ALL).join().sessions()).hasSize(SESSIONS);
    assertThat(answerSizes).allMatch(size -> size <= SessionLists.MAX_SESSIONS_PER_RESPONSE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-id", "client", "-server", "since", "-commands"})
  void cursorsVisitEverySessionOnce(String sort) {
    SessionQuery query = query("S10", sort);
    List<String> seen = new ArrayList<>();
    String after = "";
    do {
      SessionPage page = lists.page(query, after, 0, 25).join();
      seen.addAll(ids(page));
      after = page.slice().next();
    } while (!after.isEmpty());

    assertThat(seen).hasSize(100).isEqualTo(ids(lists.page(query, "", 0, 100).join()));
  }

  @Test
  void theShortQuestionGetsAllSessions() {
    DistributionMessages.Sessions answer =
        rpc(B)
            .ask(
                A,
                DistributionMessages.SESSIONS,
                new DistributionMessages.SessionSelector("", Integer.MAX_VALUE),
                Duration.ZERO)
            .join();

    assertThat(answer.sessions()).isEqualTo(sessionsAt(A));
  }

  @Test
  @Tag("long")
  @AtLimit("sessions per server")
  void aFullServersSessionsWithTheLongestNamesAreAllListed() {
    List<SessionInfo> own = IntStream.range(0, 16_384).mapToObj(SessionListsTest::longest).toList();
    SessionLists alone = new SessionLists(() -> List.of(A), rpc(A));
    alone.serve(id -> CompletableFuture.completedFuture(own));

    assertThat(alone.listAll(SessionQuery.ALL).join().sessions().size()).isEqualTo(own.size());
  }

  private static SessionInfo longest(int number) {
    String id = "%016x".formatted(number);
    String name = Longest.name(number);
    String host = Longest.initiator(number);
    Map<String, Double> loads = new HashMap<>();
    IntStream.range(0, 3).forEach(server -> loads.put(Longest.name(server), Math.PI));
    return new SessionInfo(
        id,
        host,
        "0x00023d000001",
        "[fd00:1111:2222:3333:4444:5555:6666:7777]:65535",
        VolumeName.TARGET_PREFIX + name,
        name,
        name,
        name,
        Long.MAX_VALUE,
        Long.MAX_VALUE,
        Long.MAX_VALUE,
        Long.MAX_VALUE,
        name,
        new Assignment(
            Long.MAX_VALUE,
            Assignment.Kind.MOVE,
            id,
            host,
            name,
            name,
            name,
            name,
            "least-loaded",
            name,
            name + " has less load than " + name,
            loads,
            id),
        Longest.padded("user", 255),
        null,
        null);
  }

  private static SessionQuery query(String search, String sort) {
    return new SessionQuery("", "", "", search, sort);
  }

  private static List<String> ids(SessionPage page) {
    return page.slice().elements().stream().map(SessionInfo::id).toList();
  }

  private static List<SessionInfo> sessionsAt(ServerId server) {
    return IntStream.range(0, SESSIONS)
        .filter(i -> i % 2 == (server.equals(A) ? 0 : 1))
        .mapToObj(
            i ->
                new SessionInfo(
                    "s%04d".formatted(i),
                    "host," + i % 7,
                    "",
                    "",
                    "",
                    "db",
                    "",
                    server.value(),
                    i,
                    i % 3,
                    0,
                    0,
                    null,
                    null,
                    null,
                    null,
                    null))
        .toList();
  }

  private static byte[] withinLimit(byte[] answer) {
    if (answer.length > PeerCalls.MAX_BYTES) {
      throw new PeerException(PeerException.Reason.REFUSED, "the answer is too long");
    }
    return answer;
  }

  private PeerRpc rpc(ServerId self) {
    PeerCalls calls =
        new PeerCalls() {
          @Override
          public CompletableFuture<byte[]> call(
              ServerId server, String topic, byte[] request, Duration deadline) {
            if (server.equals(C)) {
              return CompletableFuture.failedFuture(
                  new PeerException(PeerException.Reason.NO_ANSWER, ""));
            }
            return handlers
                .get(server)
                .handle(self, request)
                .thenApply(SessionListsTest::withinLimit)
                .whenComplete(
                    (answer, failure) ->
                        answerSizes.add(
                            DistributionMessages.SESSIONS
                                .answer()
                                .decoder()
                                .apply(answer)
                                .sessions()
                                .size()));
          }

          @Override
          public void serve(String topic, PeerCalls.Handler handler) {
            handlers.put(self, handler);
          }
        };
    return new PeerRpc(calls);
  }
}
