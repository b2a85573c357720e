package io.sandrift.server.node.setup;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.sandrift.server.net.peer.PeerSecurity;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;

/**
 * Sets up mutual TLS between servers from PEM files: this server's certificate and key, and the
 * authority that must have signed both sides' certificates. The cluster's secret is still required.
 * Changed files are used from the next connection on.
 */
public final class PeerTls {

  private PeerTls() {}

  /**
   * @throws SetupException if only some of the files are set, or one can't be used
   */
  public static PeerSecurity security(NodeSettings settings, byte[] secret) throws SetupException {
    String certificate = settings.get(ServerSettings.PEER_TLS_CERTIFICATE);
    String key = settings.get(ServerSettings.PEER_TLS_KEY);
    String authority = settings.get(ServerSettings.PEER_TLS_AUTHORITY);
    if (certificate.isEmpty() && key.isEmpty() && authority.isEmpty()) {
      return PeerSecurity.of(secret);
    }
    if (certificate.isEmpty() || key.isEmpty() || authority.isEmpty()) {
      throw new SetupException(
          "of peer.tls.certificate, peer.tls.key and peer.tls.authority all must be set, or none");
    }
    PrivateFile.requirePrivate(ServerSettings.PEER_TLS_KEY.key(), Path.of(key));
    try {
      ReloadingKeys keys = new ReloadingKeys(Path.of(certificate), Path.of(key));
      ReloadingTrust trust = new ReloadingTrust(Path.of(authority));
      SslContext connecting =
          SslContextBuilder.forClient()
              .keyManager(keys)
              .trustManager(trust)
              // Servers are known by their certificate's authority and the cluster's secret; a host
              // name in a certificate would tie it to one address.
              .endpointIdentificationAlgorithm(null)
              .build();
      SslContext accepting =
          SslContextBuilder.forServer(keys)
              .trustManager(trust)
              .clientAuth(ClientAuth.REQUIRE)
              .build();
      return new PeerSecurity(secret, connecting, accepting);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new SetupException(
          "TLS between servers can't be set up with peer.tls.certificate "
              + certificate
              + ", peer.tls.key "
              + key
              + " and peer.tls.authority "
              + authority
              + ": "
              + e.getMessage(),
          e);
    }
  }
}
