package io.sandrift.server.monitoring.notify.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.volume.http.HttpSenders;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
class WebhookTest {
  private static final String MARKUP = "<!channel> ``` @all [a](http://b) & \"c\"\n";

  private record Request(String line, String authorization, String body) {}

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private HttpServer receiver;
  private volatile int status = 200;
  private Map<String, String> environment = Map.of();

  @BeforeEach
  void start() throws IOException {
    receiver = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    receiver.createContext(
        "/",
        exchange -> {
          requests.add(
              new Request(
                  exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                  exchange.getRequestHeaders().getFirst("Authorization"),
                  new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
          exchange.getResponseHeaders().add("Location", "/elsewhere");
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    receiver.start();
  }

  @AfterEach
  void stop() {
    receiver.stop(0);
  }

  @Test
  void theProxyOfTheEnvironmentIsUsed() throws Exception {
    environment = Map.of("HTTP_PROXY", place());

    send("http://hooks.invalid/a", Channel.Format.JSON, "");

    assertThat(requests).extracting(Request::line).containsExactly("POST http://hooks.invalid/a");
  }

  @Test
  void aRefusalByTheProxyNamesIt() {
    environment = Map.of("HTTP_PROXY", "ann:hidden-part@" + place());
    status = 407;

    assertThatThrownBy(() -> send("http://hooks.invalid/a", Channel.Format.JSON, ""))
        .hasMessageContaining("through proxy " + place() + " answered HTTP 407")
        .hasMessageNotContaining("hidden-part");
  }

  private String place() {
    return "127.0.0.1:" + receiver.getAddress().getPort();
  }

  private JsonNode send(String url, Channel.Format format, String authority) throws Exception {
    Channel channel =
        new Channel(
            "hook",
            Instant.EPOCH,
            Channel.Kind.WEBHOOK,
            "",
            "",
            authority,
            "Sandrift",
            false,
            format,
            0,
            null);
    Alert alert = Alert.since(Instant.EPOCH, AlertType.STORE_FULL, "two", MARKUP);
    new ChannelTransport(
            new ServerId("one"),
            () -> "https://one:8480",
            Duration.ofMinutes(1),
            new HttpSenders(Duration.ofMinutes(1), environment))
        .deliver(
            new Delivery(channel, new Message("m1", 0, List.of(alert), List.of(), false)), url);
    return Json.MAPPER.readTree(requests.get(0).body());
  }

  private JsonNode send(Channel.Format format) throws Exception {
    return send("http://" + place() + "/hooks/hidden-part", format, "");
  }

  @Test
  void plainJsonListsTheAlerts() throws Exception {
    JsonNode body = send(Channel.Format.JSON);

    assertThat(body.path("id").asText()).isEqualTo("m1");
    assertThat(body.at("/opened/0/summary").asText()).isEqualTo(MARKUP);
  }

  @Test
  void anAlertLinksToItsProcedure() throws Exception {
    assertThat(send(Channel.Format.JSON).path("text").asText())
        .contains("What to do: https://one:8480/#/manual/maintenance/a-full-cluster");
  }

  @Test
  void slackGetsNoMentionAndNoMarkup() throws Exception {
    JsonNode body = send(Channel.Format.SLACK);

    assertThat(body.path("text").asText()).contains("&lt;!channel&gt;").doesNotContain("<");
    assertThat(body.path("mrkdwn").asBoolean(true)).isFalse();
  }

  @Test
  void mattermostGetsOneCodeBlockThatNoNameCanEnd() throws Exception {
    assertThat(send(Channel.Format.MATTERMOST).path("text").asText())
        .matches("```\n[^`<]*@all[^`<]*\n```");
  }

  @Test
  void teamsGetsACardOfTextRuns() throws Exception {
    JsonNode card = send(Channel.Format.TEAMS).at("/attachments/0/content");

    assertThat(card.findValuesAsText("type"))
        .containsOnly("AdaptiveCard", "RichTextBlock", "TextRun");
    assertThat(card.toString()).contains("[a](http://b)");
  }

  @Test
  void aLoginInTheUrlIsSentAsBasicAuthentication() throws Exception {
    send("http://ann:p%40ss@" + place() + "/a?b=c", Channel.Format.JSON, "");

    assertThat(requests.get(0).line()).isEqualTo("POST /a?b=c");
    assertThat(requests.get(0).authorization()).isEqualTo("Basic YW5uOnBAc3M=");
  }

  @ParameterizedTest
  @ValueSource(ints = {307, 401, 404, 503})
  void aRefusalNamesTheStatusButNotThePath(int refusal) {
    status = refusal;

    assertThatThrownBy(() -> send(Channel.Format.JSON))
        .hasMessageContaining("answered HTTP " + refusal)
        .hasMessageNotContaining("hidden-part");
    assertThat(requests).hasSize(1);
  }

  @Test
  @Tag("long")
  void httpsTrustsTheChannelsAuthorityOnly(@TempDir Path directory) throws Exception {
    TlsFront.Identity identity = TlsFront.Identity.make(directory);
    try (TlsFront first = new TlsFront(identity, false, receiver.getAddress().getPort());
        TlsFront second = new TlsFront(identity, false, receiver.getAddress().getPort())) {
      assertThatThrownBy(() -> send("https://127.0.0.1:" + first.port(), Channel.Format.JSON, ""))
          .hasMessageContaining("isn't trusted");

      assertThat(send("https://127.0.0.1:" + second.port(), Channel.Format.JSON, identity.pem()))
          .isNotEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ftp://host/hidden-part",
        "file:///hidden-part",
        "http://host/hidden-part x",
        "hidden-part"
      })
  void whatIsNoHttpUrlIsRefusedWithoutBeingRepeated(String text) {
    assertThatThrownBy(() -> new Webhook(text))
        .hasMessageContaining("https://HOST")
        .hasMessageNotContaining("hidden-part");
  }
}
