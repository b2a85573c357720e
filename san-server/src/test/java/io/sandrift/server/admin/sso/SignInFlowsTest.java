package io.sandrift.server.admin.sso;

import static io.sandrift.server.admin.sso.SsoServer.ROOT;
import static io.sandrift.server.admin.sso.SsoServer.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.admin.sso.SignIn.Flow;
import io.sandrift.server.admin.sso.SsoServer.Reply;
import io.sandrift.server.monitoring.audit.AuditKind;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a sign-in, and what they refuse. */
@Tag("long")
class SignInFlowsTest extends SsoFixture {

  @ParameterizedTest
  @EnumSource
  @Tag("main-path")
  void aSignInEndsInATokenOfTheHighestRole(Flow flow) {
    String token = server.signIn(flow).succeeded().text("token");

    assertThat(server.whoami(token).json())
        .isEqualTo(json("{'name': 'sso:ann@example.com', 'role': 'admin'}"));
  }

  @Test
  void aViewerMayNotChangeTheSettings() {
    provider.claims = claims -> claims.claim("groups", List.of("staff"));

    server
        .send(server.token(), "PUT", "/v1/sso", json("{}"))
        .assertRefused(403, "is viewer", "your groups");
  }

  @Test
  void anotherServerFinishesTheSignInAndAllAcceptItsToken() throws Exception {
    try (SsoServer other = another()) {
      String token = other.finish(server.approved()).succeeded().text("token");

      soon(() -> server.sso.tokens().ofToken(token).isPresent());
    }
  }

  @Test
  void aPublicClientSendsNoSecret() {
    provider.acceptsClient = request -> request.isOfPublicClient(MockProvider.CLIENT);
    server.set(json("{'clientSecret': ''}")).succeeded();

    server.signIn(Flow.BROWSER).succeeded();
  }

  @Test
  void theSecretIsPostedToAProviderThatWantsIt() {
    provider
        .description
        .putArray("token_endpoint_auth_methods_supported")
        .add("client_secret_post");
    provider.acceptsClient = MockProvider.ClientRequest::hasSecretInForm;

    server.signIn(Flow.BROWSER).succeeded();
  }

  @Test
  void aWrongSecretIsNamed() {
    server.set(json("{'clientSecret': 'wrong', 'force': true}")).succeeded();

    server.signIn(Flow.BROWSER).assertRefused(403, "invalid_client", "id, secret");
  }

  @Test
  void aCommandSignsInAtAnyPortOfLoopback() {
    server.finish(server.approved("http://localhost:50123/login")).succeeded();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://localhost.example.com:8479/login",
        "http://localhost:8479@example.com/login",
        "http://example.com:8479/login",
        "http://localhost:8479/login?to=x",
        "http://localhost:8479/other"
      })
  void anAddressThatOnlyResemblesACommandsIsRefused(String redirect) {
    assertThat(server.begin(redirect).status()).isEqualTo(422);
  }

  @Test
  void aWrongStateIsRefused() {
    server
        .finish(server.approved().put("state", "of-an-attacker"))
        .assertRefused(403, "its state differs");
  }

  @Test
  void theCodeOfAnotherTabIsRefused() {
    String stolen = server.approved().path("code").asText();

    server.finish(server.approved().put("code", stolen)).assertRefused(403, "invalid_grant");
  }

  @Test
  void aRepeatedCodeIsRefused() {
    JsonNode request = server.approved();
    server.finish(request).succeeded();

    server.finish(request).assertRefused(403, "invalid_grant");
  }

  @Test
  void aRepeatedNonceIsRefusedByEveryServerEvenIfTheProviderAcceptsItsCode() throws Exception {
    provider.acceptsCodeTwice = true;
    JsonNode request = server.approved();
    server.finish(request).succeeded();
    server.set(json("{}")).succeeded();

    try (SsoServer other = another()) {
      other.finish(request).assertRefused(403, "nonce has been used");
    }
  }

  @Test
  void aDeviceCodeGivesOneToken() {
    provider.acceptsCodeTwice = true;
    String ticket = server.beginDevice().text("ticket");
    server.poll(ticket).succeeded();

    server.poll(ticket).assertRefused(403, "nonce has been used");
  }

  @Test
  void aRedirectOutsideTheStoredListIsRefused() {
    for (String foreign :
        List.of("http://127.0.0.2:8480/", "http://127.0.0.1:8481/", "https://127.0.0.1:8480/")) {
      server.begin(foreign).assertRefused(403, "isn't among the redirect addresses");
    }
  }

  @Test
  void aForgedTicketIsRefused() {
    server
        .finish(server.approved().put("ticket", "A".repeat(200)))
        .assertRefused(403, "wasn't begun at this cluster");
  }

  @Test
  void aBrowsersTicketIsUselessInTheDeviceFlow() {
    server.poll(server.approved().path("ticket").asText()).assertRefused(403, "wasn't begun");
  }

  @Test
  void aTicketExpires() {
    JsonNode request = server.approved();
    server.ahead = SignInFlows.TICKET_LIFETIME;

    server.finish(request).assertRefused(403, "wasn't finished in time");
  }

  @Test
  void aTicketEndsWithItsSettings() {
    JsonNode request = server.approved();
    server.send(ROOT, "DELETE", "/v1/sso", null).succeeded();
    server.set(server.settings()).succeeded();

    server.finish(request).assertRefused(403, "have changed");
  }

  @Test
  void anIdTokenOpensNothing() {
    CompletableFuture<String> idToken = new CompletableFuture<>();
    provider.signer =
        claims -> {
          idToken.complete(MockProvider.sign(claims, provider.key));
          return idToken.join();
        };
    server.token();

    assertThat(server.whoami(idToken.join()).status()).isEqualTo(401);
    server
        .finish(server.approved().put("idToken", idToken.join()))
        .assertRefused(400, "unknown field");
  }

  @ParameterizedTest
  @CsvSource({"authorization_pending, false", "slow_down, true"})
  void theDeviceFlowWaitsForThePerson(String error, boolean slowDown) {
    provider.deviceError = error;

    assertThat(server.signIn(Flow.DEVICE).json()).isEqualTo(json("{}").put("slowDown", slowDown));
  }

  @Test
  void theDeviceFlowEndsIfThePersonDeclines() {
    provider.deviceError = "access_denied";

    server.signIn(Flow.DEVICE).assertRefused(403, "access_denied");
  }

  @Test
  void theDeviceFlowCanBeSwitchedOffEvenInMidCourse() {
    String ticket = server.beginDevice().text("ticket");
    server.set(json("{'deviceFlow': false}")).succeeded();

    server.beginDevice().assertRefused(409, "switched off");
    server.poll(ticket).assertRefused(409, "switched off");
  }

  @Test
  void aProviderWithoutTheDeviceFlowIsNamed() {
    provider.description.putNull("device_authorization_endpoint");

    server.beginDevice().assertRefused(502, "has no endpoint for the device flow");
  }

  @Test
  void nothingIsStoredForAPersonWithoutARole() throws Exception {
    provider.claims = claims -> claims.claim("groups", List.of("guests"));

    server.signIn(Flow.BROWSER).assertRefused(403, "the claim 'groups' is [guests]");
    assertThat(zookeeper.checkExists().forPath(ZnodeTree.SIGN_IN_NONCES.path())).isNull();
  }

  @Test
  void aRefusalQuotesClaimsOnOneLine() {
    provider.claims = claims -> claims.claim("groups", List.of("a\nb\u001b[2J"));

    server.signIn(Flow.BROWSER).assertRefused(403, "a\\nb\\u001b[2J");
  }

  @Test
  void requestsWithoutATokenAreRateLimited() {
    for (int i = 0; i < LoginResource.MAX_REQUESTS_PER_MINUTE; i++) {
      server.get("", "/v1/login/flows").succeeded();
    }

    server.beginDevice().assertRefused(429, "too many requests");
    server.whoami(ROOT).succeeded();
    server.ahead = Duration.ofMinutes(1);
    server.beginDevice().succeeded();
  }

  @Test
  void aHangingProviderDelaysNoOtherRequest() {
    String token = server.token();
    provider.gate = new CompletableFuture<>();
    CompletableFuture<?>[] signIns = new CompletableFuture<?>[40];
    Arrays.setAll(signIns, i -> server.sendAsync("", "POST", "/v1/login/device", json("{}")));

    // The first answer goes to a request that found all threads and the queue taken.
    assertThat(((Reply) CompletableFuture.anyOf(signIns).join()).status()).isEqualTo(429);
    server.whoami(token).succeeded();
    server.whoami(ROOT).succeeded();
    provider.gate.complete(null);
    CompletableFuture.allOf(signIns).join();
  }

  @Test
  void aSignInIsAuditedWithItsSubjectButItsStepsAreNot() {
    server.token();

    assertThat(server.audited(AuditKind.CHANGE))
        .filteredOn(entry -> !entry.path("action").asText().equals("PUT /v1/sso"))
        .singleElement()
        .extracting(JsonNode::toString, STRING)
        .contains("\"user\":\"sso:ann@example.com\"", "subject ann-1 of " + provider.issuer());
  }

  @Test
  void theAuditLogTellsTwoPeopleOfOneNameApart() {
    String ann = server.token();
    provider.claims =
        claims ->
            claims
                .subject("mallory-1")
                .claim("email_verified", false)
                .claim("preferred_username", "ann@example.com");
    String namesake = server.token();

    server.send(ann, "POST", "/v1/users", json("{'name': 'a', 'role': 'viewer'}")).succeeded();
    server.send(namesake, "DELETE", "/v1/users/a", null).succeeded();

    assertThat(server.audited(AuditKind.CHANGE))
        .filteredOn(entry -> entry.path("user").asText().equals("sso:ann@example.com"))
        .extracting(
            entry -> entry.path("action").asText() + " by " + entry.path("subject").asText())
        .containsExactlyInAnyOrder(
            "sign-in by ann-1",
            "sign-in by mallory-1",
            "POST /v1/users by ann-1",
            "DELETE /v1/users/{user} by mallory-1");
  }

  @Test
  void theAuditLogFindsARenamedPersonByTheirSubject() {
    server.token();
    provider.claims = claims -> claims.claim("email", "ann.new@example.com");
    server.token();
    provider.claims = claims -> claims.subject("ann-12");
    server.token();

    assertThat(server.auditedOf("ann-1"))
        .extracting(entry -> entry.path("user").asText())
        .containsExactlyInAnyOrder("sso:ann@example.com", "sso:ann.new@example.com");
  }

  @Test
  void theAuditLogFindsANameAndASubjectThatJsonEscapes() {
    provider.claims =
        claims ->
            claims
                .subject("IT\\ann")
                .claim("email", null)
                .claim("preferred_username", "\ud842\udfb7\u7530");
    server.token();

    assertThat(server.auditedOf("sso:\ud842\udfb7\u7530"))
        .hasSize(1)
        .isEqualTo(server.auditedOf("IT\\ann"));
  }

  @Test
  void noSecretReachesTheAuditLogOrAnError() {
    JsonNode request = server.approved();
    String token = server.finish(request).text("token");
    // This refusal of the provider repeats the code and the client secret.
    Reply refusal = server.finish(request);
    server.send(token, "POST", "/v1/logout", null).succeeded();

    assertThat(server.audited(AuditKind.values()) + " " + refusal + server.get(ROOT, "/v1/sso"))
        .contains("login to single sign-on refused")
        .doesNotContain(
            token,
            MockProvider.SECRET,
            request.path("code").asText(),
            request.path("ticket").asText());
  }

  @Test
  void zooKeeperHoldsNeitherTheTokenNorTheClientSecret() throws Exception {
    Reply result = server.signIn(Flow.BROWSER);
    String id = result.json().at("/signIn/id").asText();

    assertThat(zookeeper.getData().forPath(ZnodeTree.SIGN_INS.path() + "/" + id))
        .asString()
        .doesNotContain(result.text("token"));
    assertThat(zookeeper.getData().forPath(ZnodeTree.SSO.path() + "/settings"))
        .asString()
        .doesNotContain(MockProvider.SECRET);
  }
}
