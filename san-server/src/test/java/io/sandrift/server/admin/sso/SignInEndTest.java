package io.sandrift.server.admin.sso;

import static io.sandrift.server.admin.sso.SsoServer.ROOT;
import static io.sandrift.server.admin.sso.SsoServer.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.admin.http.Tokens;
import io.sandrift.server.admin.sso.SignIn.Flow;
import io.sandrift.server.admin.sso.SsoServer.Reply;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long a sign-in lasts, and what ends it. */
@Tag("long")
class SignInEndTest extends SsoFixture {

  @Test
  void aSignInExpiresAfterEightHours() {
    String token = server.token();
    server.ahead = Duration.ofHours(8).minusMinutes(5);
    server.whoami(token).succeeded();
    server.ahead = Duration.ofHours(8);

    server.whoami(token).assertRefused(401, "sign-in expired", "'sandrift login'");
    assertThat(server.get(ROOT, "/v1/sso/sign-ins").text("total")).isEqualTo("0");
  }

  @Test
  void expiredSignInsAndNoncesAreDeleted() throws Exception {
    String token = server.token();
    server.ahead = Duration.ofHours(9);
    server.sso.deleteEnded();

    assertThat(zookeeper.getChildren().forPath(ZnodeTree.SIGN_INS.path())).isEmpty();
    assertThat(zookeeper.getChildren().forPath(ZnodeTree.SIGN_IN_NONCES.path())).isEmpty();
    server.whoami(token).assertRefused(401, "'sandrift login'");
  }

  @Test
  void logoutEndsOnlyTheCallersToken() {
    String kept = server.token();
    String ended = server.token();

    server.send(ended, "POST", "/v1/logout", null).succeeded();

    assertEnded(ended);
    server.whoami(kept).succeeded();
  }

  @Test
  void logoutRefusesAUsersToken() {
    server.send(ROOT, "POST", "/v1/logout", null).assertRefused(409, "isn't from single sign-on");
  }

  @Test
  void anAdminEndsASignInAndItsStreamOfEvents() throws Exception {
    Reply result = server.signIn(Flow.BROWSER);
    HttpResponse<InputStream> stream = server.openStream(result.text("token"));
    assertThat(stream.statusCode()).isEqualTo(200);

    String id = result.json().at("/signIn/id").asText();
    server.send(ROOT, "POST", "/v1/sso/sign-ins/end", json("{'ids': ['" + id + "']}")).succeeded();

    assertEnded(result.text("token"));
    try (InputStream events = stream.body()) {
      events.readAllBytes();
    }
  }

  @Test
  void anIdMustNotBeAPath() {
    server
        .send(ROOT, "POST", "/v1/sso/sign-ins/end", json("{'ids': ['../sso/settings']}"))
        .assertRefused(422, "ids");
  }

  @Test
  void aLowerRoleEndsOnlyTheSignInsThatHadMoreWhileTheProviderIsDown() {
    String admin = server.token();
    provider.claims = claims -> claims.subject("bob-1").claim("groups", List.of("staff"));
    String viewer = server.token();
    provider.close();

    server
        .set(
            json(
                "{'roles': [{'role': 'operator', 'group': 'staff'}, {'role': 'operator', 'group': 'storage-admins'}]}"))
        .succeeded();

    assertEnded(admin);
    assertThat(server.whoami(viewer).text("role")).isEqualTo("viewer");
  }

  @Test
  void aSignInWithALowerRoleEndsThePersonsSignInsThatHadMore() {
    String admin = server.token();
    provider.claims = claims -> claims.claim("groups", List.of("staff"));

    String viewer = server.token();

    assertEnded(admin);
    assertThat(server.whoami(viewer).text("role")).isEqualTo("viewer");
  }

  @Test
  void aSignInWithoutARoleEndsAllOfThePersonsSignIns() {
    String token = server.token();
    provider.claims = claims -> claims.claim("groups", List.of());

    server.signIn(Flow.BROWSER);

    assertEnded(token);
  }

  @Test
  void anEarlierSignInNoLongerCountsForAGroupThatThePersonHasLeft() {
    server
        .set(
            json(
                "{'roles': [{'role': 'admin', 'group': 'staff'}, {'role': 'admin', 'group': 'storage-admins'}]}"))
        .succeeded();
    String earlier = server.token();
    provider.claims = claims -> claims.claim("groups", List.of("staff"));
    server.token();
    server.whoami(earlier).succeeded();

    server.set(server.settings()).succeeded();

    assertEnded(earlier);
  }

  @Test
  void aRuleThatReturnsRevivesNoSignIn() {
    String token = server.token();

    server.set(json("{'roles': [{'role': 'admin', 'group': 'others'}]}")).succeeded();
    server.set(server.settings()).succeeded();

    assertEnded(token);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'claim': 'roles'}", "{'clientId': 'other', 'force': true}"})
  void anotherClaimOrClientEndsAllSignIns(String change) {
    String token = server.token();

    server.set(json(change)).succeeded();

    assertEnded(token);
  }

  @Test
  void switchingTheDeviceFlowOffEndsOnlyItsSignIns() {
    String ofBrowser = server.token();
    String ofDevice = server.signIn(Flow.DEVICE).text("token");

    server.set(json("{'deviceFlow': false}")).succeeded();

    assertEnded(ofDevice);
    server.whoami(ofBrowser).succeeded();
  }

  @Test
  void switchingOffEndsAllSignIns() {
    String token = server.token();

    server.send(ROOT, "DELETE", "/v1/sso", null).succeeded();

    assertThat(server.whoami(token).status()).isEqualTo(401);
    server.beginDevice().assertRefused(409, "single sign-on is off");
  }

  @Test
  void aSignInEndsEvenIfTheServerThatSwitchedOffDiedBeforeDeletingIt() throws Exception {
    String token = server.token();

    zookeeper.delete().forPath(ZnodeTree.SSO.path() + "/settings");
    soon(() -> !server.sso.tokens().isEnabled());

    assertThat(server.whoami(token).status()).isEqualTo(401);
  }

  @Test
  void aPersonsOldestSignInMakesWayForANewOne() {
    List<String> tokens =
        Stream.generate(server::token).limit(SsoTables.MAX_SIGN_INS_OF_PERSON + 1).toList();

    assertEnded(tokens.get(0));
    server.whoami(tokens.get(1)).succeeded();
  }

  @Test
  @AtLimit("sign-ins")
  void aFullTableRefusesSignInsButNoUser() {
    SsoTables tables = (SsoTables) server.sso.tokens();
    SignIn first = tables.signInOf(server.token()).orElseThrow();
    for (int i = 1; i < SsoTables.MAX_SIGN_INS; i++) {
      tables.add(
          new SignIn(
              Tokens.hash("token-" + i),
              first.generation(),
              first.issuer(),
              "%0255d".formatted(i),
              first.name(),
              first.role(),
              first.matched(),
              first.flow(),
              first.from(),
              first.created(),
              first.expires()));
    }

    server.signIn(Flow.BROWSER).assertRefused(409, "there are 2000 sign-ins");
    assertThat(server.get(ROOT, "/v1/sso/sign-ins?limit=5000").json().path("signIns"))
        .hasSize(2000);
    server.send(ROOT, "POST", "/v1/users", json("{'name': 'ci', 'role': 'viewer'}")).succeeded();
  }

  @Test
  void aUsersTokenRecordsWhoMadeIt() {
    server
        .send(server.token(), "POST", "/v1/users", json("{'name': 'ci', 'role': 'admin'}"))
        .succeeded();
    assertThat(server.get(ROOT, "/v1/users").json().toString())
        .contains("\"madeBy\":\"sso:ann@example.com\",\"madeBySubject\":\"ann-1\"");

    server.send(ROOT, "POST", "/v1/users/ci/token", null).succeeded();

    assertThat(server.get(ROOT, "/v1/users").json().toString())
        .contains("\"madeBy\":\"token-file\"")
        .doesNotContain("ann");
  }

  @Test
  void aPersonCannotHideATokenByRotatingItWithItself() {
    String own = makeAdmin(server.token(), "ci");

    server.send(own, "POST", "/v1/users/ci/token", null).succeeded();

    assertThat(makers()).containsExactly("sso:ann@example.com");
  }

  @Test
  void aPersonCannotHideATokenBehindADeletedUser() {
    makeAdmin(makeAdmin(server.token(), "first"), "second");

    server.send(ROOT, "DELETE", "/v1/users/first", null).succeeded();

    assertThat(makers()).containsExactly("sso:ann@example.com");
  }

  @Test
  void aUserWhomNoSignedInPersonHasMadeIsItselfTheMaker() {
    makeAdmin(makeAdmin(ROOT, "first"), "second");

    assertThat(makers()).containsExactly("token-file", "first");
  }

  private String makeAdmin(String token, String name) {
    return server
        .send(token, "POST", "/v1/users", json("{'role': 'admin'}").put("name", name))
        .succeeded()
        .text("token");
  }

  private List<String> makers() {
    return server.get(ROOT, "/v1/users").json().findValuesAsText("madeBy");
  }

  private void assertEnded(String token) {
    server.whoami(token).assertRefused(401, "'sandrift login'");
  }
}
