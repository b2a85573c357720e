package io.sandrift.server.mirroring.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.sandrift.load.json.Json;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which certificates the link accepts from a server at 127.0.0.1. */
@Tag("D8")
class SiteTrustTest {

  private static final String HERE = "127.0.0.1";
  private static final String ELSEWHERE = "192.0.2.11";
  private static final String CLUSTER = CertificateAuthorities.CLUSTER_SUBJECT + "0a1b2c3d";

  private final Holder cluster = Holder.of(CLUSTER, null, "");
  private final Holder company = Holder.of("CN=Company", null, "");

  @Test
  void theClustersAuthorityIsAcceptedAtAnAddressThatItsCertificateLacks() throws Exception {
    connect(endpoint(cluster, null), cluster.server(ELSEWHERE));
  }

  @Test
  void anotherClusterIsRefusedEvenIfItsAuthorityHasTheSameName() {
    assertRefused(endpoint(cluster, null), Holder.of(CLUSTER, null, "").server(HERE));
  }

  @Test
  void anyOtherAuthorityIsAcceptedAtAListedAddress() throws Exception {
    connect(endpoint(company, null), company.server(HERE));
  }

  @Test
  void anyOtherAuthorityIsRefusedAtAnotherAddress() {
    assertRefused(endpoint(company, null), company.server(ELSEWHERE));
  }

  @Test
  void theAdministratorsCertificateIsAcceptedAtAListedAddress() throws Exception {
    connect(endpoint(cluster, company), company.server(HERE));
  }

  @Test
  void theAdministratorsCertificateIsRefusedAtAnotherAddress() {
    assertRefused(endpoint(cluster, company), company.server(ELSEWHERE));
  }

  @Test
  void aPublicCertificateMayBeRenewedByAnotherIssuer() throws Exception {
    Holder root = Holder.of("CN=Public", null, "");
    SiteTrust trust = withPublicRoot(root, Holder.of("CN=Issuer 1", root, ""));

    connect(trust.context(), Holder.of("CN=Issuer 2", root, "").server(HERE));
  }

  @Test
  void aPublicCertificateIsRefusedAtAnotherAddress() throws Exception {
    Holder root = Holder.of("CN=Public", null, "");
    Holder issuer = Holder.of("CN=Issuer 1", root, "");

    assertRefused(withPublicRoot(root, issuer).context(), issuer.server(ELSEWHERE));
  }

  @Test
  void aSiteWithAPrivateCertificateIsNotRecognisedByAPublicOne() throws Exception {
    Holder root = Holder.of("CN=Public", null, "");

    assertRefused(withPublicRoot(root, company).context(), root.server(HERE));
  }

  @Test
  void anEndpointOfRelease07CanBeRead() throws IOException {
    byte[] json =
        "{\"addresses\":[\"https://192.0.2.11:8480\"],\"authority\":\"\"}"
            .getBytes(StandardCharsets.UTF_8);

    assertThat(Json.read(json, Endpoint.class).namedAuthority()).isEmpty();
  }

  private SiteTrust withPublicRoot(Holder root, Holder named) throws Exception {
    return new SiteTrust(cluster.certificate, named.certificate, List.of(root.certificate));
  }

  private static SSLContext endpoint(Holder authority, @Nullable Holder named) {
    return new Endpoint(
            List.of("https://" + HERE + ":8480"),
            authority.encoded(),
            named == null ? "" : named.encoded())
        .tls();
  }

  private static void assertRefused(SSLContext client, Holder server) {
    assertThatThrownBy(() -> connect(client, server)).isInstanceOf(SSLException.class);
  }

  private static void connect(SSLContext client, Holder holder) throws Exception {
    HttpsServer server = HttpsServer.create(new InetSocketAddress(HERE, 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(holder.serverContext()));
    server.start();
    try {
      HttpClient.newBuilder()
          .sslContext(client)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build()
          .send(
              HttpRequest.newBuilder(
                      URI.create("https://" + HERE + ":" + server.getAddress().getPort()))
                  .timeout(Duration.ofSeconds(30))
                  .build(),
              HttpResponse.BodyHandlers.discarding());
    } finally {
      server.stop(0);
    }
  }

  /** An authority or a server, with its key. */
  private record Holder(KeyPair keys, X509Certificate certificate, @Nullable Holder issuer) {

    /**
     * @param address empty for an authority
     */
    static Holder of(String subject, @Nullable Holder issuer, String address) {
      try {
        KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
        X500Principal name = new X500Principal(subject);
        X509v3CertificateBuilder draft =
            new JcaX509v3CertificateBuilder(
                issuer == null ? name : issuer.certificate.getSubjectX500Principal(),
                BigInteger.ONE,
                Date.from(Instant.now().minusSeconds(3600)),
                Date.from(Instant.now().plusSeconds(3600)),
                name,
                keys.getPublic());
        if (address.isEmpty()) {
          draft.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        } else {
          draft.addExtension(
              Extension.subjectAlternativeName,
              false,
              new GeneralNames(new GeneralName(GeneralName.iPAddress, address)));
        }
        KeyPair signer = issuer == null ? keys : issuer.keys;
        return new Holder(
            keys,
            new JcaX509CertificateConverter()
                .getCertificate(
                    draft.build(
                        new JcaContentSignerBuilder("SHA256withECDSA").build(signer.getPrivate()))),
            issuer);
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }

    Holder server(String address) {
      return of("CN=server", this, address);
    }

    String encoded() {
      try {
        return Base64.getEncoder().encodeToString(certificate.getEncoded());
      } catch (CertificateEncodingException e) {
        throw new IllegalStateException(e);
      }
    }

    SSLContext serverContext() throws Exception {
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setKeyEntry(
          "server",
          keys.getPrivate(),
          new char[0],
          new X509Certificate[] {certificate, Objects.requireNonNull(issuer).certificate});
      KeyManagerFactory managers =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      managers.init(store, new char[0]);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(managers.getKeyManagers(), null, null);
      return context;
    }
  }
}
