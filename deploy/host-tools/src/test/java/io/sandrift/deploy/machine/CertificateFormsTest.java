package io.sandrift.deploy.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.volume.files.CertificateAuthorities;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateFormsTest {

  @TempDir private Path directory;
  private final KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
  private final X509Certificate root = certificate("root", "root", 0, 15);
  private final X509Certificate middle = certificate("middle", "root", 0, 20);
  private final X509Certificate own = certificate("san", "middle", 10, 30);

  CertificateFormsTest() throws Exception {}

  @Test
  void aReversedChainFromWindowsIsPutInOrder() throws Exception {
    String text = "\ufeffBag Attributes\n" + withKey(root, middle, own).replace("\n", "\r\n");
    Path file = Files.writeString(directory.resolve("all"), text);

    assertThat(PemFiles.pair(file, file).getCertificateChain()).containsExactly(own, middle, root);
  }

  @Test
  void aKeyIsFoundAfterOtherBlocks() throws Exception {
    String other = "-----BEGIN DH PARAMETERS-----\nAAAA\n-----END DH PARAMETERS-----\n";
    Path file = Files.writeString(directory.resolve("all"), other + withKey(root));

    assertThat(PemFiles.pair(file, file).getPrivateKey()).isEqualTo(keys.getPrivate());
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n  ", "\r\n\t", " ", ""})
  void aKeyIsReadWhateverATemplateHasMadeOfItsLines(String lineEnd) throws Exception {
    Path certificate = Files.writeString(directory.resolve("root"), PemFiles.text(root));
    Path key = Files.writeString(directory.resolve("key"), withKey(root).replace("\n", lineEnd));

    assertThat(PemFiles.pair(certificate, key).getPrivateKey()).isEqualTo(keys.getPrivate());
  }

  @Test
  void aKeyThatIsCutShortIsRefusedWithItsFile() throws Exception {
    Path certificate = Files.writeString(directory.resolve("root"), PemFiles.text(root));
    Path key = Files.writeString(directory.resolve("key"), "-----BEGIN PRIVATE KEY-----\nMIIE");

    assertThatThrownBy(() -> PemFiles.pair(certificate, key))
        .hasMessageContainingAll(key.toString(), "can't be read");
  }

  @Test
  void derIsRead() throws Exception {
    assertThat(
            CertificateAuthorities.read(Files.write(directory.resolve("der"), root.getEncoded())))
        .containsExactly(root);
  }

  @Test
  void aStoredAuthorityHasNoKey() {
    assertThatThrownBy(() -> CertificateAuthorities.context(withKey(root)))
        .hasMessageContaining("without a key");
  }

  @Test
  void aChainIsValidOnlyWhileItsIntermediateIs() {
    List<X509Certificate> chain = List.of(own, middle, root);

    assertThat(CertificateCommand.validUntil(chain, day(16))).isEqualTo(day(20));
    assertThatThrownBy(() -> CertificateCommand.validUntil(chain, day(21)))
        .hasMessageContaining("intermediate certificate 'CN=middle' expired");
    assertThatThrownBy(() -> CertificateCommand.validUntil(chain, day(9)))
        .hasMessageContaining("'CN=san' is valid only from");
  }

  @Test
  void aRenewedIntermediateStandsForTheOldOne() throws Exception {
    X509Certificate renewed = certificate("middle", "root", 0, 40);

    assertThat(PemFiles.chain(List.of(own, middle, renewed))).containsExactly(own, renewed);
  }

  private String withKey(X509Certificate... all) throws Exception {
    return PemFiles.text(new KeyStore.PrivateKeyEntry(keys.getPrivate(), all));
  }

  private X509Certificate certificate(String name, String issuer, int first, int last)
      throws Exception {
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    new X500Principal("CN=" + issuer),
                    BigInteger.ONE,
                    Date.from(day(first)),
                    Date.from(day(last)),
                    new X500Principal("CN=" + name),
                    keys.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
  }

  private static Instant day(int number) {
    return Instant.EPOCH.plus(Duration.ofDays(number));
  }
}
