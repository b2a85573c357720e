package io.sandrift.acceptance.sso;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Ports;
import io.sandrift.load.json.Json;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A Keycloak on loopback, with its data in memory. Its realm is in {@code realm.json}, and is set
 * up as docs/tasks/single-sign-on.md describes.
 */
final class Keycloak implements AutoCloseable {
  static final String CLIENT_SECRET = "the-secret-of-the-client-sandrift";
  static final String PASSWORD = "a-test-password";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Process process;
  private final String url;

  private Keycloak(Process process, String url) {
    this.process = process;
    this.url = url;
  }

  /**
   * @param redirect the dashboard's address
   */
  static Keycloak start(Path directory, String redirect) throws Exception {
    int port = Ports.next();
    Path log = directory.resolve("keycloak.log");
    ProcessBuilder builder =
        new ProcessBuilder(
                "kc.sh",
                "start",
                "--db=dev-mem",
                "--cache=local",
                "--http-enabled=true",
                "--http-host=127.0.0.1",
                "--http-port=" + port,
                "--hostname-strict=false")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "KC_BOOTSTRAP_ADMIN_USERNAME",
                "admin",
                "KC_BOOTSTRAP_ADMIN_PASSWORD",
                PASSWORD,
                "JAVA_OPTS_APPEND",
                "-XX:TieredStopAtLevel=1",
                // Keycloak would look for the machine's SSSD on the system bus.
                "DBUS_SYSTEM_BUS_ADDRESS",
                "unix:path=" + directory.resolve("no-bus")));
    Keycloak keycloak = new Keycloak(builder.start(), "http://127.0.0.1:" + port);
    try {
      keycloak.createRealm(redirect);
      return keycloak;
    } catch (Exception | Error e) {
      keycloak.close();
      throw new AssertionError("Keycloak's log:\n" + Files.readString(log), e);
    }
  }

  String issuer() {
    return url + "/realms/it";
  }

  private void createRealm(String redirect) throws Exception {
    String token =
        Awaitility.await()
            .atMost(Duration.ofMinutes(10))
            .pollInterval(Duration.ofSeconds(1))
            .failFast(() -> !process.isAlive())
            .ignoreExceptions()
            .until(this::adminToken, text -> !text.isEmpty());
    try (InputStream file = Keycloak.class.getResourceAsStream("realm.json")) {
      String realm =
          new String(file.readAllBytes(), StandardCharsets.UTF_8)
              .replace("$REDIRECT", redirect)
              .replace("$LOOPBACK", RunningLogin.REDIRECT)
              .replace("$SECRET", CLIENT_SECRET)
              .replace("$PASSWORD", PASSWORD);
      HttpResponse<String> answer =
          send(
              post("/admin/realms", "application/json", realm)
                  .header("Authorization", "Bearer " + token));
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
    }
  }

  private String adminToken() throws Exception {
    HttpRequest.Builder request =
        post(
            "/realms/master/protocol/openid-connect/token",
            "application/x-www-form-urlencoded",
            "grant_type=password&client_id=admin-cli&username=admin&password=" + PASSWORD);
    return Json.MAPPER.readTree(send(request).body()).path("access_token").asText();
  }

  private HttpRequest.Builder post(String path, String type, String body) {
    return HttpRequest.newBuilder(URI.create(url + path))
        .timeout(Duration.ofMinutes(3))
        .header("Content-Type", type)
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public void close() {
    List<ProcessHandle> all =
        Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
  }
}
