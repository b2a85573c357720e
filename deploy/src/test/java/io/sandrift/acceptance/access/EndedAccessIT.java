package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.SharedCluster;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.node.member.HostToken;
import io.sandrift.volume.text.TokenText;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host or an admin whose access was ended keeps no token or pass that still works. */
@Tag("security")
@Tag("long")
class EndedAccessIT {
  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final String SECRET = "sdh_secret-of-the-host";

  private String volume;
  private String user;
  private String admin;

  @BeforeEach
  void createVolumeAndAdmin() throws Exception {
    volume = CLUSTER.newVolume();
    user = CLUSTER.uniqueName("ann");
    admin = newAdmin(user);
  }

  @Test
  void aHostThatIsShutOutCannotReturnWithASpareToken() throws Exception {
    String spare = hostToken();
    assertThat(attach(hostToken(), "one")).isEqualTo(200);

    send(admin, "DELETE", attachment("one"), Map.of());

    assertThat(attach(spare, "one")).isEqualTo(401);
  }

  @Test
  void aRefusedTokenWorksOnceTheOtherHostHasLeft() throws Exception {
    String next = hostToken();
    assertThat(attach(hostToken(), "one")).isEqualTo(200);
    assertThat(attach(next, "two")).isEqualTo(409);

    send(SECRET, "DELETE", attachment("one"), Map.of());

    assertThat(attach(next, "two")).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "rotate"})
  void aHostsTokenEndsWithThatOfItsIssuer(String verb) throws Exception {
    String token = hostToken();

    end(verb);

    assertThat(attach(token, "one")).isEqualTo(401);
  }

  @Test
  void aPairingTokenEndsWithItsIssuer() throws Exception {
    String token = post(admin, "/v1/pair-tokens").path("token").asText();
    String secret =
        Json.MAPPER
            .readTree(TokenText.decode(token.substring("sdp1_".length()), 1))
            .path("secret")
            .asText();
    assertThat(send(secret, "POST", LinkCall.PAIR.path(), Map.of()).statusCode()).isNotEqualTo(401);

    end("delete");

    assertThat(send(secret, "POST", LinkCall.PAIR.path(), Map.of()).statusCode()).isEqualTo(401);
  }

  @Test
  void aDeletedAdminsPassLosesItsSessionWhileAnotherKeepsIts() throws Exception {
    JsonNode ended = pass(admin);
    JsonNode kept = pass(newAdmin(CLUSTER.uniqueName("bob")));
    try (Initiator anns = initiator(ended);
        Initiator bobs = initiator(kept);
        BlockDevice lost = anns.open(url(ended));
        BlockDevice working = bobs.open(url(kept))) {
      lost.read(0, ByteBuffer.allocate(4096));

      end("delete");

      await()
          .atMost(Sandrift.DEADLINE)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> lost.read(0, ByteBuffer.allocate(4096)))
                      .isInstanceOf(IOException.class));
      assertThatThrownBy(() -> anns.open(url(ended))).isInstanceOf(IOException.class);
      working.read(0, ByteBuffer.allocate(4096));
    }
  }

  @Test
  void aPassLosesItsSessionWhenItsIssuersTokenExpires() throws Exception {
    String shortLived =
        Json.MAPPER
            .readTree(CLUSTER.run("user rotate %s --expires 10s -o json", user))
            .path("token")
            .asText();
    await().until(() -> send(shortLived, "GET", "/v1/whoami", Map.of()).statusCode() == 200);
    JsonNode pass = pass(shortLived);
    try (Initiator initiator = initiator(pass);
        BlockDevice device = initiator.open(url(pass))) {
      device.read(0, ByteBuffer.allocate(4096));

      await()
          .atMost(Sandrift.DEADLINE)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> device.read(0, ByteBuffer.allocate(4096)))
                      .isInstanceOf(IOException.class));
    }
  }

  private static String newAdmin(String name) throws Exception {
    String token =
        Json.MAPPER
            .readTree(CLUSTER.run("user create %s --role admin -o json", name))
            .path("token")
            .asText();
    await().until(() -> send(token, "GET", "/v1/whoami", Map.of()).statusCode() == 200);
    return token;
  }

  private void end(String verb) throws Exception {
    String path = "/v1/users/" + user;
    boolean isDeletion = verb.equals("delete");
    assertThat(
            send(
                    admin,
                    isDeletion ? "DELETE" : "POST",
                    isDeletion ? path : path + "/token",
                    Map.of())
                .statusCode())
        .isLessThan(300);
  }

  private String hostToken() throws Exception {
    return HostToken.parse(post(admin, "/v1/volumes/" + volume + "/tokens").path("token").asText())
        .bearer();
  }

  private int attach(String token, String host) throws Exception {
    return send(token, "PUT", attachment(host), Map.of("secret", SECRET)).statusCode();
  }

  private String attachment(String host) {
    return "/v1/volumes/" + volume + "/attachments/" + host;
  }

  private JsonNode pass(String token) throws Exception {
    return post(token, "/v1/volumes/" + volume + "/access/pass");
  }

  private static Initiator initiator(JsonNode pass) {
    return new Initiator(
        InitiatorOptions.DEFAULT.withInitiatorName(new IscsiName(pass.path("initiator").asText())));
  }

  private DeviceUrl url(JsonNode pass) {
    String login = pass.path("user").asText() + "%" + pass.path("secret").asText() + "@";
    return DeviceUrl.parse(CLUSTER.running().server(2).url(volume).replace("://", "://" + login));
  }

  private static JsonNode post(String token, String path) throws Exception {
    HttpResponse<String> answer = send(token, "POST", path, Map.of());
    assertThat(answer.statusCode()).as(answer.body()).isLessThan(300);
    return Json.MAPPER.readTree(answer.body());
  }

  private static HttpResponse<String> send(String token, String method, String path, Object body)
      throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://" + CLUSTER.running().server(1).admin() + path))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .method(
                method,
                method.matches("GET|DELETE")
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(Json.MAPPER.writeValueAsString(body)))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
