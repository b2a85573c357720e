package io.sandrift.server.mirroring.link;

import io.sandrift.volume.files.CertificateAuthorities;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS trust manager that recognises another site's servers.
 *
 * <p>The authority that a cluster has made for itself signs only for that cluster. Its signature
 * therefore identifies the site at any address, also at a NAT gateway's, which no certificate
 * lists. Any other authority may sign for others too, so its certificates must name the host.
 */
final class SiteTrust extends X509ExtendedTrustManager {

  private final @Nullable X509TrustManager forAnyName;
  private final X509ExtendedTrustManager forListedNames;

  /**
   * @param named the issuer of the site's certificate from {@code cluster certificate}
   * @param publicRoots if one has signed {@code named}, all are trusted, since a public authority
   *     may renew a certificate with another issuer
   */
  SiteTrust(
      X509Certificate authority, @Nullable X509Certificate named, List<X509Certificate> publicRoots)
      throws IOException, GeneralSecurityException {
    List<X509Certificate> trusted = new ArrayList<>(List.of(authority));
    if (named != null) {
      trusted.add(named);
      if (publicRoots.stream().anyMatch(root -> CertificateAuthorities.hasSigned(root, named))) {
        trusted.addAll(publicRoots);
      }
    }
    this.forListedNames = (X509ExtendedTrustManager) CertificateAuthorities.trusting(trusted);
    this.forAnyName =
        CertificateAuthorities.isOfCluster(authority)
            ? CertificateAuthorities.trusting(List.of(authority))
            : null;
  }

  /** Takes the certificates as an {@link Endpoint} has them. */
  static SiteTrust of(String authority, String named) throws IOException, GeneralSecurityException {
    return named.isEmpty()
        ? new SiteTrust(decode(authority), null, List.of())
        : new SiteTrust(decode(authority), decode(named), rootsOfJava());
  }

  private static X509Certificate decode(String base64) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(Base64.getMimeDecoder().decode(base64)));
  }

  private static List<X509Certificate> rootsOfJava() throws GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init((KeyStore) null);
    return List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers());
  }

  SSLContext context() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {this}, null);
    return context;
  }

  private boolean isOfCluster(X509Certificate[] chain, String authType) {
    if (forAnyName == null) {
      return false;
    }
    try {
      // Without the connection, this checks signatures, dates and key usage, but no host name.
      forAnyName.checkServerTrusted(chain, authType);
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (!isOfCluster(chain, authType)) {
      forListedNames.checkServerTrusted(chain, authType, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw unsupported();
  }

  private static CertificateException unsupported() {
    return new CertificateException("only the link's HTTP client may use this trust manager");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return forListedNames.getAcceptedIssuers();
  }
}
