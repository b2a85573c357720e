package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The audit log is forwarded to a webhook, by one server in this process. */
@Tag("long")
@Tag("security")
@Timeout(300)
class AuditWebhookIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path directory;
  private final List<JsonNode> received = new CopyOnWriteArrayList<>();
  private volatile int status = 204;
  private volatile String authorization;
  private HttpServer receiver;
  private String url;

  @BeforeEach
  void listen() throws IOException {
    receiver = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    receiver.createContext(
        "/hidden-part",
        exchange -> {
          int answer = status;
          authorization = exchange.getRequestHeaders().getFirst("Authorization");
          JsonNode body = Json.MAPPER.readTree(exchange.getRequestBody());
          if (answer == 204) {
            body.path("entries").forEach(received::add);
          }
          exchange.sendResponseHeaders(answer, -1);
          exchange.close();
        });
    receiver.start();
    url = "http://127.0.0.1:" + receiver.getAddress().getPort() + "/hidden-part";
  }

  @AfterEach
  void stop() {
    receiver.stop(0);
  }

  private RestartableNode start() throws Exception {
    return RestartableNode.startAlone(
        directory.resolve("one"),
        new SettingsReader()
            .flag(ServerSettings.AUDIT_MAX_SIZE, "1MiB")
            .flag(ServerSettings.NOTIFY_GROUP_WAIT, "100ms"));
  }

  private void awaitAction(String action) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(received)
                    .extracting(entry -> entry.path("action").asText())
                    .contains(action));
  }

  @Test
  @Tag("main-path")
  void aChannelGetsEarlierAndLaterEntries() throws Exception {
    try (RestartableNode node = start()) {
      node.run("audit copy off");
      node.run("notify add siem --audit-webhook " + url);

      awaitAction("POST /v1/notifications/channels");
      awaitAction("PUT /v1/audit/copy");
      node.eventually("audit status", "one +channel siem +ok +0 +0");
    }
  }

  @Test
  void aChannelIsToldOfItsRemoval() throws Exception {
    try (RestartableNode node = start()) {
      node.run("notify add siem --audit-webhook " + url);
      awaitAction("POST /v1/notifications/channels");

      node.run("notify remove siem");

      awaitAction("DELETE /v1/notifications/channels/{channel}");
    }
  }

  @Test
  void anAlertOpensBeforeUnsentEntriesAreRotatedAway() throws Exception {
    try (RestartableNode node = start()) {
      status = 503;
      node.run("notify add siem --audit-webhook " + url);
      int refusals = 250;
      for (int i = 0; i < refusals; i++) {
        node.run(2, "notify add siem --syslog udp://127.0.0.1 --label " + "\"".repeat(900));
      }

      node.eventually("cluster alerts", "AuditBacklogHigh +critical");
      assertThat(node.run("notify list")).containsPattern("the audit log .*at one: .*HTTP 503");
      status = 204;

      awaitAction("alert cleared");
      node.eventually("audit status", "channel siem +ok +0 +0");
      assertThat(received)
          .filteredOn(entry -> entry.path("series").asText().equals("changes"))
          .extracting(entry -> entry.path("sequence").asInt())
          .isEqualTo(IntStream.rangeClosed(1, refusals + 1).boxed().toList());
      assertThat(received)
          .as("tests, which alerts must not cause")
          .noneMatch(entry -> entry.has("test"));
    }
  }

  @Test
  void theUrlItsHeadersAndTokensAppearNowhere() throws Exception {
    try (RunningCluster cluster = RunningCluster.start(1, directory)) {
      status = 403;
      Path headers =
          Files.writeString(
              directory.resolve("headers"), "\uFEFFAuthorization: Key hidden-part\r\n");
      Files.setPosixFilePermissions(headers, PosixFilePermissions.fromString("rw-------"));
      cluster.sandrift(
          "notify", "add", "siem", "--audit-webhook", url, "--header-file", headers.toString());
      String token =
          Json.MAPPER
              .readTree(cluster.sandrift("user", "create", "ann", "--role", "viewer", "-o", "json"))
              .path("token")
              .asText();
      cluster.awaitOutput("audit status", "failing .*HTTP 403", TIMEOUT);
      StringBuilder shown = new StringBuilder();
      for (String command :
          List.of("audit -o json", "audit status -o json", "notify list -o json")) {
        shown.append(cluster.sandrift(command.split(" ")));
      }
      Path bundle = directory.resolve("bundle.zip");
      cluster.sandrift("support-bundle", bundle.toString());
      try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(bundle))) {
        while (zip.getNextEntry() != null) {
          shown.append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
        }
      }
      status = 204;
      awaitAction("POST /v1/users");

      assertThat(authorization).isEqualTo("Key hidden-part");

      assertThat(shown + cluster.server(1).output() + received)
          .contains("doesn't reach 'siem'")
          .doesNotContain("hidden-part", token);
    }
  }

  @Test
  void mistakesAreRefusedWithTheirCause() throws Exception {
    try (RestartableNode node = start()) {
      assertThat(node.run(2, "notify add a --syslog udp://127.0.0.1"))
          .contains("UDP is not supported");
      assertThat(node.run(2, "notify add a --only-critical --audit-webhook " + url))
          .contains("--only-critical doesn't go");
      assertThat(node.run(2, "notify add a --syslog 127.0.0.1 --audit-webhook " + url))
          .contains("give one of");
      assertThat(node.run(2, "notify add a --format otlp --syslog 127.0.0.1"))
          .contains("none of json, lines");
      assertThat(node.run(2, "notify add a --audit-webhook " + url + "/loki/api/v1/push"))
          .contains("/otlp/v1/logs");
      assertThat(node.run(2, "audit copy yes")).contains("on or off");
      assertThat(node.run(2, "audit --since 1h copy on")).contains("all options after");
    }
  }
}
