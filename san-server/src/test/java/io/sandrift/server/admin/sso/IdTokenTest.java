package io.sandrift.server.admin.sso;

import static io.sandrift.server.admin.sso.MockProvider.inSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.sandrift.server.admin.sso.SignIn.Flow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each ID token here has one flaw, so each check of an ID token has a test that only it passes. */
class IdTokenTest extends SsoFixture {

  private static final OctetSequenceKey SHARED_KEY =
      new OctetSequenceKey.Builder(MockProvider.SECRET.getBytes(StandardCharsets.UTF_8))
          .keyID("shared")
          .build();

  private static Arguments flaw(String words, Consumer<JWTClaimsSet.Builder> change) {
    return Arguments.of(words, change);
  }

  static List<Arguments> flaws() {
    return List.of(
        flaw("Unexpected JWT issuer", claims -> claims.issuer("http://127.0.0.1/other")),
        flaw("Missing JWT issuer", claims -> claims.issuer(null)),
        flaw("Unexpected JWT audience", claims -> claims.audience("other")),
        flaw("Missing JWT audience", claims -> claims.audience(List.of())),
        flaw("authorized party", claims -> claims.audience(List.of(MockProvider.CLIENT, "other"))),
        flaw("authorized party", claims -> claims.claim("azp", "other")),
        flaw("Expired JWT; the clock", claims -> claims.expirationTime(inSeconds(-90))),
        flaw("Missing JWT expiration", claims -> claims.expirationTime(null)),
        flaw("ahead of current time; the clock", claims -> claims.issueTime(inSeconds(180))),
        flaw("Missing JWT issue time", claims -> claims.issueTime(null)),
        flaw("isn't valid before", claims -> claims.notBeforeTime(inSeconds(180))),
        flaw("Missing JWT subject", claims -> claims.subject(null)),
        flaw("subject", claims -> claims.subject("")),
        flaw("its subject", claims -> claims.subject("ann\nroot")),
        flaw("its subject", claims -> claims.subject("a".repeat(256))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("flaws")
  void aFlawedClaimIsRefused(String words, Consumer<JWTClaimsSet.Builder> change) {
    provider.claims = change;

    assertRefusedInBothFlows(words);
  }

  @Test
  void anotherNonceIsRefused() {
    provider.claims = claims -> claims.claim("nonce", "of-another-sign-in");

    server.signIn(Flow.BROWSER).assertRefused(403, "Unexpected JWT nonce");
  }

  @Test
  void aMissingNonceIsRefusedInABrowser() {
    provider.claims = claims -> claims.claim("nonce", null);

    server.signIn(Flow.BROWSER).assertRefused(403, "Missing JWT nonce");
  }

  @Test
  void anUnsignedTokenIsRefused() {
    provider.signer = claims -> new PlainJWT(claims).serialize();

    assertRefusedInBothFlows("Signed ID token expected");
  }

  @Test
  void aSignatureOfAnotherKeyIsRefused() {
    provider.signer = claims -> MockProvider.sign(claims, MockProvider.newKey("first"));

    assertRefusedInBothFlows("Invalid signature");
  }

  @Test
  void aSignatureWithASharedSecretIsRefusedEvenIfTheProviderPublishesIt() {
    provider.furtherKeys = List.of(SHARED_KEY);
    provider.signer = IdTokenTest::signWithSharedKey;

    assertRefusedInBothFlows("Another algorithm expected");
  }

  /**
   * A sign-in drops such a key earlier, so only a direct call reaches the check of the algorithm.
   */
  @Test
  void anAlgorithmWithASharedSecretIsRefusedEvenIfItsKeyIsKnown() throws Exception {
    JWT token = SignedJWT.parse(signWithSharedKey(provider.claimsFor(Map.of())));
    SsoSettings.Client client =
        new SsoSettings.Client(provider.issuer(), MockProvider.CLIENT, "", "", null, null);

    assertThatThrownBy(() -> IdTokenCheck.validate(token, client, new JWKSet(SHARED_KEY), null))
        .hasMessageContaining("Another algorithm expected");
  }

  @Test
  void aSharedSecretDoesNotCountAsASigningKey() {
    provider.answers.put("/keys", new JWKSet(SHARED_KEY).toString(false));

    server.signIn(Flow.BROWSER).assertRefused(502, "no readable signing key");
  }

  @Test
  void aKeyForEncryptionCannotSign() {
    ECKey key = new ECKey.Builder(MockProvider.newKey("other")).keyUse(KeyUse.ENCRYPTION).build();
    provider.furtherKeys = List.of(key.toPublicJWK());
    provider.signer = claims -> MockProvider.sign(claims, key);

    assertRefusedInBothFlows("no matching key");
  }

  @Test
  void aTokenOfAnotherTypeIsRefused() {
    JWSHeader header =
        new JWSHeader.Builder(JWSAlgorithm.ES256).type(new JOSEObjectType("logout+jwt")).build();
    provider.signer =
        claims -> MockProvider.sign(claims, header, () -> new ECDSASigner(provider.key));

    assertRefusedInBothFlows("logout+jwt");
  }

  @Test
  void aNewSigningKeyWorksAtOnce() {
    server.token();
    provider.key = MockProvider.newKey("second");

    assertThat(server.whoami(server.token()).status()).isEqualTo(200);
  }

  @Test
  void aWithdrawnSigningKeyIsRefusedAtOnce() {
    server.token();
    ECKey withdrawn = provider.key;
    provider.key = MockProvider.newKey("second");
    provider.signer = claims -> MockProvider.sign(claims, withdrawn);

    assertRefusedInBothFlows("no matching key");
  }

  @Test
  void clocksMayDifferByHalfAMinute() {
    provider.claims = claims -> claims.issueTime(inSeconds(30)).notBeforeTime(inSeconds(30));

    server.signIn(Flow.BROWSER).succeeded();
  }

  @Test
  void severalAudiencesAreAcceptedIfThisClientIsTheAuthorizedParty() {
    provider.claims =
        claims ->
            claims
                .audience(List.of(MockProvider.CLIENT, "other"))
                .claim("azp", MockProvider.CLIENT);

    server.signIn(Flow.BROWSER).succeeded();
  }

  @Test
  void anAnswerWithoutAnIdTokenNamesTheScope() {
    provider.signer = claims -> null;

    server.signIn(Flow.DEVICE).assertRefused(502, "no readable ID token", "openid");
  }

  private static String signWithSharedKey(JWTClaimsSet claims) {
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("shared").build();
    return MockProvider.sign(claims, header, () -> new MACSigner(SHARED_KEY));
  }

  private void assertRefusedInBothFlows(String words) {
    JsonNode before = server.get(SsoServer.ROOT, "/v1/sso/sign-ins").json();
    for (Flow flow : Flow.values()) {
      server.signIn(flow).assertRefused(403, "ID token isn't valid", words);
    }
    assertThat(server.get(SsoServer.ROOT, "/v1/sso/sign-ins").json()).isEqualTo(before);
  }
}
