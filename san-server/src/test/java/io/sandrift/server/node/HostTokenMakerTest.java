package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostTokenMakerTest {

  @TempDir Path directory;
  private X509Certificate authority;
  private X509Certificate namesake;
  private X509Certificate server;

  @BeforeEach
  void makeCertificates() throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
    KeyPair ours = keys.generateKeyPair();
    KeyPair theirs = keys.generateKeyPair();
    authority = certificate("authority", ours, ours);
    namesake = certificate("authority", theirs, theirs);
    server = certificate("a", keys.generateKeyPair(), ours);
  }

  @Test
  void theIssuerOfALoneCertificateIsFoundAmongThoseOfThePeers() throws Exception {
    assertThat(chosen(file("peers", namesake, authority).toString()))
        .isEqualTo(authority.getEncoded());
  }

  @Test
  void withoutItsIssuerTheCertificateItselfIsTrusted() throws Exception {
    assertThat(chosen(file("peers", namesake).toString())).isEqualTo(server.getEncoded());
    assertThat(chosen("")).isEqualTo(server.getEncoded());
  }

  @Test
  void theSharedAdminAddressComesBeforeThoseOfTheServers() throws Exception {
    NodeSettings settings =
        new SettingsReader().flag(ServerSettings.ADMIN_GROUP, "192.0.2.100:8480").conclude();
    Member member =
        new Member(
            new ServerId("a"),
            new UUID(1, 1),
            List.of("192.0.2.1:3260"),
            "192.0.2.1:3261",
            "192.0.2.1:8480",
            1,
            Set.of(),
            "",
            Instant.EPOCH,
            Set.of(),
            "",
            "");

    assertThat(HostTokenMaker.adminUrls(settings, Stream.of(member)))
        .containsExactly("http://192.0.2.100:8480", "http://192.0.2.1:8480");
  }

  private byte[] chosen(String peers) throws Exception {
    return Base64.getDecoder().decode(HostTokenMaker.authority(file("admin", server), peers));
  }

  private Path file(String name, X509Certificate... certificates) throws Exception {
    StringBuilder text = new StringBuilder();
    for (X509Certificate certificate : certificates) {
      text.append(PemFiles.text(certificate));
    }
    return Files.writeString(directory.resolve(name), text);
  }

  private static X509Certificate certificate(String name, KeyPair own, KeyPair issuer)
      throws Exception {
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    new X500Principal("CN=authority"),
                    BigInteger.ONE,
                    new Date(0),
                    new Date(1000),
                    new X500Principal("CN=" + name),
                    own.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuer.getPrivate())));
  }
}
