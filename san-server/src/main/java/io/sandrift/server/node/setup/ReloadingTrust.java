package io.sandrift.server.node.setup;

import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/**
 * A TLS trust manager that reloads its file of certificate authorities when that changes, so that a
 * key rotation needs no restart.
 */
final class ReloadingTrust implements X509TrustManager {

  private final WatchedFiles<X509TrustManager> file;

  ReloadingTrust(Path authorities) throws IOException, GeneralSecurityException {
    file =
        new WatchedFiles<>(
            List.of(authorities),
            () -> CertificateAuthorities.trusting(CertificateAuthorities.read(authorities)));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    file.get().checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    file.get().checkServerTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return file.get().getAcceptedIssuers();
  }
}
