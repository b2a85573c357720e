package io.sandrift.server.admin.sso;

import static io.sandrift.server.admin.sso.SsoServer.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.server.admin.sso.SignIn.Flow;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a sign-in in progress survives. The groups are in UserInfo, so every endpoint counts. */
@Tag("long")
class ProviderFailuresTest extends SsoFixture {

  @BeforeEach
  void keepGroupsInUserInfo() {
    provider.onlyInUserInfo = Set.of("groups");
    // The check in the background would otherwise take a test's failures.
    soon(() -> server.get(SsoServer.ROOT, "/v1/sso").json().has("provider"));
  }

  @ParameterizedTest
  @CsvSource({
    "/.well-known/openid-configuration, 503",
    "/keys, 502",
    "/token, 429",
    "/userinfo, 500"
  })
  void theServerRepeatsARequestThatFails(String path, int status) {
    JsonNode request = server.approved();
    provider.failure = status;
    provider.failures.put(path, ProviderHttp.MAX_ATTEMPTS - 1);

    server.finish(request).succeeded();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/.well-known/openid-configuration", "/keys", "/token", "/userinfo"})
  void afterALongerOutageTheCallerRepeatsItsRequest(String path) {
    JsonNode request = server.approved();
    String ticket = server.beginDevice().text("ticket");
    provider.failures.put(path, Integer.MAX_VALUE);
    assertThat(server.finish(request).text("type")).endsWith(":provider-unavailable");
    assertThat(server.poll(ticket).text("type")).endsWith(":provider-unavailable");

    provider.failures.clear();

    assertThat(server.finish(request).json().at("/signIn/role").asText()).isEqualTo("admin");
    assertThat(server.poll(ticket).json().at("/signIn/role").asText()).isEqualTo("admin");
  }

  @Test
  void anOutageOfUserInfoEndsNoEarlierSignIn() {
    String earlier = server.token();
    provider.failures.put("/userinfo", Integer.MAX_VALUE);

    server.signIn(Flow.BROWSER).assertRefused(502, "HTTP 503");

    server.whoami(earlier).succeeded();
  }

  @Test
  void anOutageOfUserInfoCostsOnlyTheNameIfTheIdTokenHasTheGroups() {
    provider.onlyInUserInfo = Set.of("email");
    provider.failures.put("/userinfo", Integer.MAX_VALUE);

    assertThat(server.whoami(server.token()).text("name")).isEqualTo("sso:ann-1");
  }

  @Test
  void withheldUserInfoIsNamedInTheRefusal() {
    provider.failure = 401;
    provider.failures.put("/userinfo", 1);

    server
        .signIn(Flow.BROWSER)
        .assertRefused(403, "no claim 'groups'", "UserInfo endpoint answers HTTP 401");
  }

  @Test
  void signedUserInfoIsNamedInTheRefusal() {
    provider.answers.put("/userinfo", "eyJhbGciOiJub25lIn0.e30.");

    server.signIn(Flow.BROWSER).assertRefused(403, "isn't plain JSON");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'sub': 'bob-1', 'groups': ['staff']}", "{'groups': ['staff']}"})
  void userInfoAboutSomebodyElseIsRefused(String answer) {
    provider.answers.put("/userinfo", json(answer).toString());

    server.signIn(Flow.BROWSER).assertRefused(403, "another subject");
  }
}
