package io.sandrift.volume.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Reads the certificates of certificate authorities, and builds TLS contexts that trust only those.
 * The certificates may be in DER, or in PEM with any other text around them.
 */
public final class CertificateAuthorities {

  /** How the subject of an authority from {@code cluster init} begins. A random suffix follows. */
  public static final String CLUSTER_SUBJECT = "CN=Sandrift authority ";

  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9. ]*CERTIFICATE|PKCS7)-----[^-]+-----END \\1-----");

  private CertificateAuthorities() {}

  /** The certificates in a file; at least one. */
  public static List<X509Certificate> read(Path file) throws IOException {
    try {
      return parse(new String(TextFile.bytes(file), ISO_8859_1));
    } catch (CertificateException e) {
      throw new IOException(
          "there is no readable certificate in "
              + file
              + ", which must be DER, or PEM in UTF-8 and not UTF-16",
          e);
    }
  }

  private static List<X509Certificate> parse(String content) throws CertificateException {
    String blocks =
        BLOCK.matcher(content).results().map(MatchResult::group).collect(Collectors.joining("\n"));
    byte[] bytes = (blocks.isEmpty() ? content : blocks).getBytes(ISO_8859_1);
    List<X509Certificate> found =
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(bytes))
            .stream()
            .map(X509Certificate.class::cast)
            .toList();
    if (found.isEmpty()) {
      throw new CertificateException("no certificate");
    }
    return found;
  }

  /**
   * Whether a cluster has made this authority, which then signs only for that cluster's machines.
   */
  public static boolean isOfCluster(X509Certificate authority) {
    return authority.getSubjectX500Principal().getName().matches(CLUSTER_SUBJECT + "[0-9a-f]+")
        && hasSigned(authority, authority);
  }

  /** Checks the signature, because different authorities may have the same name. */
  public static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Trusts these authorities, and no others. */
  public static X509TrustManager trusting(List<X509Certificate> authorities)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (Certificate authority : authorities) {
      store.setCertificateEntry("authority" + store.size(), authority);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return (X509TrustManager) trust.getTrustManagers()[0];
  }

  /** For a client that trusts only these. */
  public static SSLContext context(List<X509Certificate> authorities)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {trusting(authorities)}, null);
    return context;
  }

  /**
   * The same for a text that the cluster stores, and doesn't keep secret.
   *
   * @param pem empty for Java's authorities
   * @throws IllegalArgumentException if it has no certificate, or a key
   */
  public static SSLContext context(String pem) {
    try {
      if (pem.contains("PRIVATE KEY")) {
        throw new CertificateException("it has a key");
      }
      return pem.isEmpty() ? SSLContext.getDefault() : context(parse(pem));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "the authority must be certificates in PEM, without a key", e);
    }
  }
}
