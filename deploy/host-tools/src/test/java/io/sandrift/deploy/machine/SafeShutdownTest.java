package io.sandrift.deploy.machine;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.sandrift.volume.cli.AdminClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For which hosts the last running server waits. Its API never says that it may stop. */
@Tag("S8")
class SafeShutdownTest {
  private HttpServer api;

  @BeforeEach
  void start() throws IOException {
    api = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    answer(
        "/v1/servers",
        """
        {"servers": [{"id": "a", "state": "alive", "draining": false, "sessions": 1,
                      "portals": ["192.0.2.1:3260", "[2001:db8::1]:3260"]}]}
        """);
    answer(
        "/v1/ensemble",
        """
        {"machines": [{"name": "b", "address": "192.0.2.2", "zone": "", "role": "voter",
                       "running": true}]}
        """);
    answer("/v1/server", "{\"id\": \"a\"}");
    api.createContext(
        "/v1/servers/a",
        exchange -> {
          exchange.sendResponseHeaders(500, -1);
          exchange.close();
        });
    api.start();
  }

  @AfterEach
  void stop() {
    api.stop(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"192.0.2.1:40000", "192.0.2.2", "2001:db8:0:0:0:0:0:1", "127.0.0.1:40000"})
  void aHostOnAMachineOfTheClusterIsWaitedFor(String address) {
    assertThatThrownBy(() -> shutDownWithHostAt(address))
        .hasMessageContaining("hosts still need this server");
  }

  @Test
  void aHostElsewhereIsNotWaitedFor() {
    assertThatCode(() -> shutDownWithHostAt("192.0.2.99:40000")).doesNotThrowAnyException();
  }

  private void shutDownWithHostAt(String address) {
    answer(
        "/v1/sessions",
        "{\"sessions\": [{\"address\": \"%s\", \"since\": \"2027-01-01T00:00:00Z\"}]}"
            .formatted(address));
    AdminClient client =
        AdminClient.trusting(
            "http://127.0.0.1:" + api.getAddress().getPort(),
            "",
            HttpsURLConnection.getDefaultSSLSocketFactory());
    new SafeShutdown(client, new RestartLock(null, Duration.ZERO, line -> {})).await();
  }

  private void answer(String path, String json) {
    api.createContext(
        path,
        exchange -> {
          byte[] body = json.getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().add("Content-Type", "application/json");
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }
}
