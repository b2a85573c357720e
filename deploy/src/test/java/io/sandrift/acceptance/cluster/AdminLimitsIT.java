package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.Ports;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fills the admin API's tables to their limits, at one server in this process. */
@Tag("S11")
@Tag("long")
@Timeout(300)
class AdminLimitsIT {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private Path directory;

  private RestartableNode node;

  @BeforeEach
  void start() throws Exception {
    node = RestartableNode.startAlone(directory, new SettingsReader());
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  @AtLimit("admin users")
  void aThousandUsersAreListedAndTheNextIsRefused() throws Exception {
    String first = "";
    String last = "";
    for (int i = 0; i < 1000; i++) {
      last = json(send("POST", "/v1/users", first, user(i))).required("token").asText();
      first = i == 0 ? last : first;
    }

    HttpResponse<String> refusal = send("POST", "/v1/users", last, user(1000));

    assertThat(refusal.body()).contains("too-many-users");
    assertThat(json(send("GET", "/v1/users?limit=5000", last, null)).required("users").size())
        .isEqualTo(1000);
  }

  @Test
  @AtLimit("silences")
  void twoHundredSilencesAreListedAndTheNextIsRefused() throws Exception {
    Map<String, Object> silence =
        Map.of(
            "seconds",
            90 * 86_400,
            "server",
            Longest.name(0),
            "volume",
            Longest.name(1),
            "reason",
            "r".repeat(200));
    for (int i = 0; i < 200; i++) {
      json(send("POST", "/v1/notifications/silences", "", silence));
    }

    assertThat(node.run(ExitCode.CONFLICT, "notify silence --for 1h")).contains("at most 200");
    assertThat(node.run("notify silences").lines().filter(line -> line.contains("rrr")))
        .hasSize(200);
  }

  @Test
  @AtLimit("notification channels")
  void sixteenChannelsWithTwentyRecipientsAreListedAndMoreAreRefused() throws Exception {
    assertThat(node.run(ExitCode.USAGE, addChannel(0, 21))).contains("1 to 20 recipients");
    for (int i = 0; i < 16; i++) {
      node.run(addChannel(i, 20));
    }

    assertThat(node.run(ExitCode.CONFLICT, addChannel(16, 1))).contains("at most 16");
    assertThat(Json.MAPPER.readTree(node.run("notify list -o json")).required("channels"))
        .hasSize(16)
        .allMatch(channel -> channel.toString().contains(address(19)));
  }

  @Test
  @AtLimit("a maintenance")
  void aMaintenanceLastsSevenDaysAndNotASecondMore() {
    assertThat(node.run(ExitCode.USAGE, "server maintenance one --force --for 604801s"))
        .contains("7 days");

    node.run("server maintenance one --force --for 7d");

    node.eventually("server list", "(?m)^one .*until");
  }

  private static Map<String, Object> user(int number) {
    return Map.of("name", Longest.name(number), "role", "admin");
  }

  /** Nothing listens at its mail server's port. */
  private static String addChannel(int number, int recipients) {
    return "notify add %s --label %s --smtp %s --from %s --mail %s"
        .formatted(
            Longest.padded("c" + number, 40),
            "l".repeat(60),
            Ports.nextAddress(),
            address(99),
            IntStream.range(0, recipients)
                .mapToObj(AdminLimitsIT::address)
                .collect(Collectors.joining(" --mail ")));
  }

  private static String address(int number) {
    return Longest.padded("a" + number, 64) + "@" + "d".repeat(245) + ".example";
  }

  private HttpResponse<String> send(String method, String path, String token, @Nullable Object body)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + node.admin + path))
            .header("Content-Type", "application/json")
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(Json.bytes(body)));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static JsonNode json(HttpResponse<String> answer) throws IOException {
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
    return Json.MAPPER.readTree(answer.body());
  }
}
