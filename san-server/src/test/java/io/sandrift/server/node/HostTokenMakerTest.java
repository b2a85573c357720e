package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.node.setup.PemFiles;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Date;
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
