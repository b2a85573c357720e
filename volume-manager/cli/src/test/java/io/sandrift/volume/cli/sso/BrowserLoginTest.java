package io.sandrift.volume.cli.sso;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.load.Ports;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.sso.LoginResultView;
import io.sandrift.volume.cli.AdminClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command's side of a sign-in, against a fake server and a fake browser. */
@Timeout(60)
class BrowserLoginTest {
  private static final String TOKEN = "/v1/login/browser/token";

  private record Refusal(int status, String type) {}

  private final int port = Ports.next();
  private final List<String> notes = new ArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Queue<Refusal> refusals = new ConcurrentLinkedQueue<>();
  private HttpServer http;
  private AdminClient server;

  @BeforeEach
  void start() throws IOException {
    http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    http.createContext(
        "/v1/login/browser",
        exchange ->
            answer(exchange, 200, "{'url': 'http://127.0.0.1/auth?state=ours', 'ticket': 't'}"));
    http.createContext(
        TOKEN,
        exchange -> {
          requests.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          Refusal refusal = refusals.poll();
          if (refusal == null) {
            answer(exchange, 200, "{'token': 'sdt_a'}");
          } else {
            answer(
                exchange,
                refusal.status(),
                "{'type': 'urn:sandrift:problem:%1$s', 'detail': '%1$s'}"
                    .formatted(refusal.type()));
          }
        });
    http.start();
    server = AdminClient.plain("127.0.0.1:" + http.getAddress().getPort());
  }

  @AfterEach
  void stop() {
    http.stop(0);
  }

  @Test
  void anAnswerWithAnotherStateIsIgnored() {
    assertThat(signIn("code=planted&state=other", "error=planted", "state=ours&code=a%2Fb").token())
        .isEqualTo("sdt_a");

    assertThat(requests).singleElement().asString().contains("\"code\":\"a/b\"");
  }

  @Test
  void theProvidersRefusalIsShownOnOneLine() {
    assertThatThrownBy(() -> signIn("state=ours&error=access_denied&error_description=not+you%0A"))
        .hasMessageContaining("access_denied: not you\\n");
  }

  @Test
  void aPortInUseIsNamed() {
    BrowserLogin login =
        new BrowserLogin(server, http.getAddress().getPort(), page -> {}, notes::add);

    assertThatThrownBy(login::signIn).hasMessageContaining("--port");
  }

  /** The tests run without IPv6, so another address of loopback stands for ::1. */
  @Test
  void aPortInUseAtOneOfLocalhostsAddressesIsRefused() {
    List<String> hosts = List.of("127.0.0.2", "127.0.0.1");

    assertThatThrownBy(() -> new RedirectListener(hosts, http.getAddress().getPort(), "ours"))
        .hasMessageContaining("--port");
  }

  @Test
  void pollingContinuesThroughAnOutage() {
    refusals.addAll(
        List.of(
            new Refusal(502, "provider-unavailable"),
            new Refusal(503, "zookeeper-away"),
            new Refusal(429, "too-many-requests")));

    assertThat(poll(Duration.ofMinutes(1)).token()).isEqualTo("sdt_a");
    assertThat(notes).containsExactly("Still trying: provider-unavailable");
  }

  @Test
  void pollingEndsAtAnAnswerThatCannotImprove() {
    refusals.add(new Refusal(502, "provider-failed"));

    assertThatThrownBy(() -> poll(Duration.ofMinutes(1))).hasMessage("provider-failed");
  }

  @Test
  void anOutageThatOutlastsTheSignInIsNamed() {
    refusals.add(new Refusal(502, "provider-unavailable"));

    assertThatThrownBy(() -> poll(Duration.ZERO)).hasMessage("provider-unavailable");
  }

  private LoginResultView poll(Duration timeout) {
    return new TokenPolling(server, timeout, notes::add)
        .await(TOKEN, ApiRequest.empty(), Duration.ofMillis(1));
  }

  private LoginResultView signIn(String... queries) {
    return new BrowserLogin(server, port, page -> List.of(queries).forEach(this::visit), notes::add)
        .signIn();
  }

  private void visit(String query) {
    try {
      URI url = URI.create("http://127.0.0.1:" + port + "/login?" + query);
      ((HttpURLConnection) url.toURL().openConnection()).getResponseCode();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void answer(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
    }
  }
}
