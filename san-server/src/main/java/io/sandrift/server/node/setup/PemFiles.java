package io.sandrift.server.node.setup;

import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jspecify.annotations.Nullable;

/** Reads and writes certificates and keys in PEM format, and builds TLS contexts from them. */
public final class PemFiles {

  /** Where a key begins. The parser would refuse some of what may precede it, as DH PARAMETERS. */
  private static final Pattern KEY = Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY-----");

  /** The parser needs these on lines of their own. It ignores all other white space. */
  private static final Pattern BOUNDARY = Pattern.compile("-----(?:BEGIN|END) [A-Z ]+-----");

  private PemFiles() {}

  /**
   * Builds a server's TLS context. The certificate and the key may be in one file, as ZooKeeper and
   * its clients want them. Changed files are used from the next connection on.
   *
   * @param certificate the server's certificate, and those between it and its authority
   * @param key its private key, PKCS#8 without a password
   * @param setting the key of the setting that names the key's file, for the message
   * @param byName a file, which may come and go, with a certificate and key for the callers that
   *     ask for one of its host names
   * @throws SetupException if a file can't be used, or others can read the key
   */
  public static SSLContext serverContext(
      Path certificate, Path key, String setting, @Nullable Path byName) throws SetupException {
    PrivateFile.requirePrivate(setting, key);
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {new ReloadingKeys(certificate, key, byName)}, null, null);
      return context;
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new SetupException(
          "certificate "
              + certificate
              + " and key "
              + key
              + " can't be used: "
              + e.getMessage()
              + "; expected PEM, the key as PKCS#8 without a password (openssl pkcs8 -topk8"
              + " -nocrypt)",
          e);
    }
  }

  /**
   * Builds a context for mutual TLS, in which both ends trust these certificate authorities.
   * Changed files are used from the next connection on.
   *
   * @param identity a certificate and its key
   */
  public static SSLContext mutualContext(Path identity, Path authorities)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(
        new KeyManager[] {new ReloadingKeys(identity, identity)},
        new TrustManager[] {new ReloadingTrust(authorities)},
        null);
    return context;
  }

  /** Reads a certificate chain and its key, and checks that they belong together. */
  public static KeyStore.PrivateKeyEntry pair(Path certificate, Path key)
      throws IOException, GeneralSecurityException {
    List<X509Certificate> all = CertificateAuthorities.read(certificate);
    List<X509Certificate> chain =
        Stream.concat(chain(all).stream(), all.stream()).distinct().toList();
    PrivateKey privateKey = privateKey(key);
    if (!fits(privateKey, chain.get(0).getPublicKey())) {
      throw new IOException("the key in " + key + " isn't that of the certificate");
    }
    return new KeyStore.PrivateKeyEntry(privateKey, chain.toArray(new Certificate[0]));
  }

  private static boolean fits(PrivateKey privateKey, PublicKey publicKey)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (privateKey.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              case "EdDSA" -> "EdDSA";
              default -> throw new InvalidKeyException("the key is none of RSA, EC, EdDSA");
            });
    signature.initSign(privateKey);
    signature.update((byte) 1);
    byte[] signed = signature.sign();
    try {
      signature.initVerify(publicKey);
      signature.update((byte) 1);
      return signature.verify(signed);
    } catch (InvalidKeyException | SignatureException ofAnotherKindOrLength) {
      return false;
    }
  }

  /**
   * A file's own certificate and then its issuers, whatever their order. Of two with one name, the
   * one that lasts longer is taken.
   */
  public static List<X509Certificate> chain(List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next =
        all.stream()
            .filter(its -> all.stream().noneMatch(other -> isIssuer(its, other)))
            .findFirst()
            .or(() -> all.stream().findFirst());
    while (next.isPresent() && !chain.contains(next.get())) {
      X509Certificate last = next.get();
      chain.add(last);
      next =
          all.stream()
              .filter(its -> isIssuer(its, last))
              .max(Comparator.comparing(X509Certificate::getNotAfter));
    }
    return chain;
  }

  /**
   * Returns the certificate of a chain that expires first. Its root is ignored, since clients have
   * their own copy of that.
   */
  public static X509Certificate firstToExpire(List<X509Certificate> chain) {
    return chain.stream()
        .filter(its -> its.equals(chain.get(0)) || !isRoot(its))
        .min(Comparator.comparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  private static boolean isIssuer(X509Certificate issuer, X509Certificate of) {
    return !isRoot(of) && issuer.getSubjectX500Principal().equals(of.getIssuerX500Principal());
  }

  public static boolean isRoot(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }

  /** The host names, in lower case, and the IP addresses that a certificate is for. */
  public static Set<String> names(X509Certificate certificate) throws CertificateException {
    return Stream.ofNullable(certificate.getSubjectAlternativeNames())
        .flatMap(Collection::stream)
        .map(entry -> entry.get(1))
        .filter(String.class::isInstance)
        .map(name -> name.toString().toLowerCase(Locale.ROOT))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public static String text(KeyStore.PrivateKeyEntry entry) throws CertificateException {
    StringBuilder text = new StringBuilder();
    for (Certificate certificate : entry.getCertificateChain()) {
      text.append(text(certificate));
    }
    return text + block("PRIVATE KEY", entry.getPrivateKey().getEncoded());
  }

  public static String text(Certificate certificate) throws CertificateException {
    return block("CERTIFICATE", certificate.getEncoded());
  }

  private static String block(String label, byte[] encoded) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  private static PrivateKey privateKey(Path file) throws IOException {
    String text = TextFile.read(file);
    Matcher key = KEY.matcher(text);
    if (!key.find()) {
      throw new IOException("there is no PRIVATE KEY in " + file);
    }
    String lines = BOUNDARY.matcher(text.substring(key.start())).replaceAll("\n$0\n");
    try (PEMParser parser = new PEMParser(new StringReader(lines))) {
      Object read = parser.readObject();
      if (read instanceof PEMKeyPair pair) {
        return new JcaPEMKeyConverter().getPrivateKey(pair.getPrivateKeyInfo());
      } else if (read instanceof PrivateKeyInfo info) {
        return new JcaPEMKeyConverter().getPrivateKey(info);
      }
    } catch (IOException e) {
      throw new IOException("the key in %s can't be read (%s)".formatted(file, e.getMessage()), e);
    }
    throw new IOException("the key in " + file + " has a password");
  }
}
