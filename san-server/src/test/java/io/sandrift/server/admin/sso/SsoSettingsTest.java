package io.sandrift.server.admin.sso;

import static io.sandrift.server.admin.sso.SsoServer.ROOT;
import static io.sandrift.server.admin.sso.SsoServer.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.sso.SignIn.Flow;
import io.sandrift.server.monitoring.alert.Finding;
import java.math.BigInteger;
import java.net.URI;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of single sign-on, and the checks of the provider that they name. */
@Tag("long")
class SsoSettingsTest extends SsoFixture {

  @Test
  void theFirstSettingsNeedAnIssuerAClientAndARole() {
    server.send(ROOT, "DELETE", "/v1/sso", null).succeeded();

    server.set(server.settings().without("roles")).assertRefused(422, "at least one role");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'roles': []} | 1 to 100 rules",
        "{'roles': [{'role': 'anyone', 'group': 'a'}]} | none of viewer",
        "{'roles': [{'role': 'admin'}]} | either a group or an email",
        "{'roles': [{'role': 'admin', 'email': '*@example.com'}]} | not one e-mail address",
        "{'lifetimeSeconds': 604801} | 1 minute to 7 days",
        "{'redirects': ['http://127.0.0.1/x']} | has a path",
        "{'scopes': ['a b']} | no blank",
        "{'secretMethod': 'jwt'} | none of auto, basic and post",
        "{'authority': 'text'} | certificates in PEM"
      })
  void aWrongValueIsNamed(String change, String words) {
    server.set(json(change)).assertRefused(422, words);
  }

  @Test
  void theDeviceFlowIsOffAtFirst() {
    server.send(ROOT, "DELETE", "/v1/sso", null).succeeded();
    server.set(server.settings().without("deviceFlow")).succeeded();

    assertThat(server.get("", "/v1/login/flows").json())
        .isEqualTo(json("{'browser': true, 'device': false, 'loopback': true}"));
  }

  @Test
  void theSettingsOfRelease08KeepTheirDeviceFlow() throws Exception {
    String path = ZnodeTree.SSO.path() + "/settings";
    ObjectNode stored = Json.read(zookeeper.getData().forPath(path), ObjectNode.class);
    stored
        .put("lifetimeSeconds", 600)
        .withObject("client")
        .retain("issuer", "id", "sealedSecret", "authority");
    zookeeper.setData().forPath(path, Json.bytes(stored));
    soon(() -> server.get(ROOT, "/v1/sso").json().at("/settings/lifetimeSeconds").asInt() == 600);

    server.set(json("{'scopes': ['groups']}")).succeeded();

    server.signIn(Flow.DEVICE).succeeded();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'roles': [{'role': 'viewer', 'group': 'staff'}]}",
        "{'claim': 'gruops'}",
        "{'deviceFlow': false}"
      })
  void aChangeThatEndsTheCallersSignInMustBeForced(String change) {
    String own = server.signIn(Flow.DEVICE).text("token");

    server.send(own, "PUT", "/v1/sso", json(change)).assertRefused(409, "your own sign-in");
    server.whoami(own).succeeded();

    server.send(own, "PUT", "/v1/sso", json(change).put("force", true)).succeeded();
    assertThat(server.whoami(own).status()).isEqualTo(401);
  }

  @Test
  void aPersonMayChangeTheRolesOfOthers() {
    server
        .send(
            server.token(),
            "PUT",
            "/v1/sso",
            json("{'roles': [{'role': 'admin', 'group': 'storage-admins'}]}"))
        .succeeded();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'clientSecret': 'wrong'}",
        "{'clientSecret': ''}",
        "{'clientId': 'other'}",
        "{'secretMethod': 'post'}"
      })
  void aClientThatTheProviderRefusesIsNotStored(String change) {
    server.set(json(change)).assertRefused(409, "nobody could sign in", "invalid_client");

    server.signIn(Flow.BROWSER).succeeded();
  }

  @Test
  void theSecretCanBeReplacedWhileTheProviderIsDown() {
    provider.close();

    server.set(json("{'clientSecret': 'new'}")).succeeded();
  }

  @Test
  void anIssuerThatDiffersByASlashIsRefusedWithTheRightOne() {
    server
        .set(server.settings().put("issuer", provider.issuer() + "/"))
        .assertRefused(502, "calls itself " + provider.issuer() + ",");
    server.signIn(Flow.BROWSER).succeeded();
  }

  @Test
  void anIssuerWithAWrongPathIsRefused() {
    server
        .set(server.settings().put("issuer", provider.issuer() + "x"))
        .assertRefused(502, "HTTP 404", "check the issuer");
  }

  @Test
  void anotherIssuerGetsNeitherTheSecretNorTheSignIns() throws Exception {
    String token = server.token();
    try (MockProvider other = new MockProvider(null)) {
      JsonNode changed =
          server.set(json("{'force': true}").put("issuer", other.issuer())).succeeded().json();

      assertThat(changed.at("/settings/confidential").asBoolean(true)).isFalse();
      assertThat(server.whoami(token).status()).isEqualTo(401);
    }
  }

  @Test
  void aFailingProviderRaisesAnAlertUntilItRecovers() {
    provider.description.putNull("token_endpoint");
    soon(() -> checked().isPresent());
    assertThat(checked().orElseThrow().summary()).contains("has no token endpoint");

    provider.description.removeAll();

    soon(() -> checked().isEmpty());
  }

  private Optional<Finding> checked() {
    server.sso.checkProvider();
    return server.sso.finding();
  }

  @Test
  void aStoppedProviderIsNamedAndTokensKeepWorking() throws Exception {
    String token = server.token();
    provider.close();

    try (SsoServer restarted = another()) {
      restarted.beginDevice().assertRefused(502, provider.issuer(), "can't be reached");
      soon(() -> restarted.sso.tokens().ofToken(token).isPresent());
      soon(() -> restarted.get(ROOT, "/v1/sso").json().path("provider").has("error"));
    }
  }

  @Test
  void aHangingProviderTimesOut() {
    provider.gate = new CompletableFuture<>();
    HTTPRequest request =
        new HTTPRequest(HTTPRequest.Method.GET, URI.create(provider.issuer() + "/keys"));

    assertThatThrownBy(() -> new ProviderHttp(Duration.ofMillis(100)).send(request, ""))
        .hasMessageContaining("doesn't answer within");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/.well-known/openid-configuration", "/keys", "/device", "/token"})
  void anAnswerThatMakesNoSenseIsBlamedOnTheProvider(String path) {
    for (String body :
        List.of(
            "",
            "null",
            "[]",
            "{}",
            "<html>",
            "{\"keys\": [null]}",
            "{\"keys\": [{\"kty\": \"RSA\", \"n\": null}]}",
            "{\"issuer\": \"\"}")) {
      provider.answers.put(path, body);

      SsoServer.Reply begun = server.beginDevice();
      SsoServer.Reply last = begun.status() == 200 ? server.poll(begun.text("ticket")) : begun;

      assertThat(last.status()).as(body).isEqualTo(502);
    }
  }

  @Test
  void anEndlessAnswerIsCutOff() {
    provider.description.put("padding", "x".repeat(ProviderHttp.MAX_ANSWER_BYTES));

    server.beginDevice().assertRefused(502, "too long");
  }

  @Test
  void aPrivateAuthorityIsTrustedOnlyIfItIsGiven() throws Exception {
    Identity identity = Identity.make();
    try (MockProvider secure = new MockProvider(identity.tls())) {
      ObjectNode settings = server.settings().put("issuer", secure.issuer());

      server.set(settings).assertRefused(502, "isn't trusted", "--ca-file");
      server.set(settings.put("authority", identity.pem())).succeeded();
      server.signIn(Flow.DEVICE).succeeded();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"authorization_endpoint", "token_endpoint", "jwks_uri"})
  void aProviderWithTlsMayNameNoEndpointWithout(String endpoint) throws Exception {
    Identity identity = Identity.make();
    try (MockProvider secure = new MockProvider(identity.tls())) {
      secure.description.put(endpoint, provider.issuer() + "/keys");

      server
          .set(server.settings().put("issuer", secure.issuer()).put("authority", identity.pem()))
          .assertRefused(502, "has no TLS");
    }
  }

  /** A self-signed certificate for 127.0.0.1. */
  private record Identity(SSLContext tls, String pem) {
    static Identity make() throws Exception {
      KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
      X500Principal name = new X500Principal("CN=Provider");
      Certificate certificate =
          new JcaX509CertificateConverter()
              .getCertificate(
                  new JcaX509v3CertificateBuilder(
                          name,
                          BigInteger.ONE,
                          new Date(0),
                          MockProvider.inSeconds(3600),
                          name,
                          keys.getPublic())
                      .addExtension(
                          Extension.subjectAlternativeName,
                          false,
                          new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")))
                      .build(
                          new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setKeyEntry("key", keys.getPrivate(), new char[0], new Certificate[] {certificate});
      KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
      managers.init(store, new char[0]);
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(managers.getKeyManagers(), null, null);
      return new Identity(
          tls,
          "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
              .formatted(Base64.getMimeEncoder().encodeToString(certificate.getEncoded())));
    }
  }
}
