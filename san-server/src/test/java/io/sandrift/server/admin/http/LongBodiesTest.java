package io.sandrift.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests can't add up to more than the memory holds. */
@Tag("security")
@Timeout(60)
class LongBodiesTest {

  private final HttpClient client = HttpClient.newHttpClient();
  private final CountDownLatch arrived = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private AdminServer server;

  /** A route that takes long bodies, and one that answers much. */
  private final class Lengthy implements AdminResource {
    @Override
    public void routes(AdminRoutes routes) {
      routes
          .postLong("/long", Role.ANYONE, LongBodiesTest.this::hold)
          .post("/much", Role.ANYONE, LongBodiesTest::answerMuch);
    }
  }

  @BeforeEach
  void start() throws Exception {
    server =
        OpenServers.at(
            new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), List.of(new Lengthy()));
    server.start();
  }

  @AfterEach
  void stop() {
    released.countDown();
    server.close();
  }

  private void hold(Exchange exchange) throws Exception {
    if (exchange.bytes().length > AdminRoutes.MAX_BODY_BYTES) {
      arrived.countDown();
      released.await();
    }
    exchange.done();
  }

  private static void answerMuch(Exchange exchange) {
    String much = "x".repeat(MutationHandler.MAX_KEPT_BYTES / 2);
    exchange.answer(new Much(much));
  }

  @Test
  void whileOneLongBodyIsWorkedOnAnotherIsPutOffAndShortOnesAreNot() throws Exception {
    String body = " ".repeat(AdminRoutes.MAX_BODY_BYTES + 1);
    CompletableFuture<HttpResponse<String>> first = post("/long", body);
    arrived.await();
    HttpResponse<String> second = answer(post("/long", body));
    assertThat(second.statusCode()).isEqualTo(503);
    assertThat(second.body()).contains("repeat this one");
    assertThat(answer(post("/long", "{}")).statusCode()).isEqualTo(204);
    released.countDown();
    assertThat(answer(first).statusCode()).isEqualTo(204);
    assertThat(answer(post("/long", body)).statusCode()).isEqualTo(204);
  }

  @Test
  void oldAnswersThatAreKeptForARepetitionMakeRoomForNewOnes() throws Exception {
    for (int key = 0; key < 3; key++) {
      assertThat(isRepeated("key-" + key)).isFalse();
    }
    assertThat(isRepeated("key-2")).isTrue();
    assertThat(isRepeated("key-0")).isFalse();
  }

  @Test
  @AtLimit("submitted repartition plan")
  void aBodyOf16MibIsRead() throws Exception {
    released.countDown();
    assertThat(answer(post("/long", " ".repeat(16 << 20))).statusCode()).isEqualTo(204);
  }

  private boolean isRepeated(String key) throws Exception {
    HttpResponse<String> answer = answer(post("/much", "{}", "Idempotency-Key", key));
    assertThat(answer.statusCode()).isEqualTo(200);
    return answer.headers().firstValue("Idempotency-Replayed").isPresent();
  }

  private static HttpResponse<String> answer(CompletableFuture<HttpResponse<String>> sent)
      throws Exception {
    return sent.get(30, TimeUnit.SECONDS);
  }

  private CompletableFuture<HttpResponse<String>> post(
      String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  record Much(String much) {}
}
