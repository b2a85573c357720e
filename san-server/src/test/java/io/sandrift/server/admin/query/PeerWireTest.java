package io.sandrift.server.admin.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.FakePeers;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.net.peer.Topic;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The bytes between the admin APIs of two servers are those that a server of 0.8 sends and reads.
 */
class PeerWireTest {

  private static final ServerId OTHER = new ServerId("beta");
  private static final Topic<UsageQuery.StoreQuery, UsageQuery.Store> STORE =
      PeerQueries.topic("admin.store", UsageQuery.StoreQuery.class, UsageQuery.Store.class);

  private final FakePeers wire = new FakePeers();
  private final PeerQueries queries = new PeerQueries(wire);

  @AfterEach
  void close() {
    queries.close();
  }

  @Test
  void anAnswerIsWrappedAndHasNoNulls() {
    queries.serve(STORE, (from, query) -> new UsageQuery.Store(null, null, 100, 10, 1, ""));

    assertThat(call("{}"))
        .isEqualTo(
            json("{'answer':{'capacityBytes':100,'allocatedBytes':10,'sessions':1,'damage':''}}"));
  }

  @Test
  void aProblemIsSentUnwrapped() {
    queries.serve(
        STORE,
        (from, query) -> {
          throw new Problem(409, "disk-refused", "no");
        });

    assertThat(call("{}"))
        .isEqualTo(
            json(
                "{'type':'urn:sandrift:problem:disk-refused','title':'Conflict','status':409,'detail':'no'}"));
  }

  @Test
  void aReceivedProblemIsThrownAsItWas() {
    reply(
        "{'type':'urn:sandrift:problem:disk-refused','title':'Conflict','status':409,'detail':'no'}");

    assertThatThrownBy(
            () -> queries.ask(OTHER, STORE, new UsageQuery.StoreQuery(null), UsageQuery.TIMEOUT))
        .isInstanceOfSatisfying(
            Problem.class,
            problem ->
                assertThat(problem.view())
                    .isEqualTo(new Problem(409, "disk-refused", "no").view()));
  }

  @Test
  void anAnswerOfAnotherShapeCountsAsMissing() {
    reply("{'answer':[1]}");

    assertThat(
            queries
                .askAll(List.of(OTHER), STORE, new UsageQuery.StoreQuery(null), UsageQuery.TIMEOUT)
                .get(OTHER)
                .missing())
        .contains("its answer can't be read");
  }

  @Test
  void figuresAreAListOfIdsAndNumbers() {
    Topic<UsageQuery.FigureQuery, UsageQuery.Figures> topic =
        PeerQueries.topic("admin.store", UsageQuery.FigureQuery.class, UsageQuery.Figures.class);
    reply("{'answer':['a',5000000000]}");

    assertThat(
            queries
                .ask(
                    OTHER,
                    topic,
                    new UsageQuery.FigureQuery(UsageQuery.Figure.SESSIONS),
                    UsageQuery.TIMEOUT)
                .pairs())
        .containsExactly("a", 5_000_000_000L);
  }

  private void reply(String text) {
    wire.serve(
        STORE.name(),
        (from, request) ->
            CompletableFuture.completedFuture(json(text).getBytes(StandardCharsets.UTF_8)));
  }

  private String call(String query) {
    return new String(
        wire.call(OTHER, STORE.name(), query.getBytes(StandardCharsets.UTF_8), UsageQuery.TIMEOUT)
            .join(),
        StandardCharsets.UTF_8);
  }

  private static String json(String quoted) {
    return quoted.replace('\'', '"');
  }
}
