package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.server.admin.mirrors.PairsResource;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.volumes.HostTokensResource;
import io.sandrift.server.mirroring.link.Endpoint;
import io.sandrift.server.node.member.HostToken;
import io.sandrift.server.node.member.JoinToken;
import io.sandrift.server.node.member.Secrets;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates the token with which a host attaches a volume. It includes the URLs of the admin API, and
 * the certificate by which the host verifies them.
 */
record HostTokenMaker(NodeSettings settings, ServerStatus status)
    implements HostTokensResource.Maker {

  private static final int MAX_SERVERS = 3;

  @Override
  public HostTokensResource.Made make(String volume, boolean isExclusive, boolean isReadOnly)
      throws IOException {
    HostToken token =
        new HostToken(
            volume,
            isExclusive,
            isReadOnly,
            new HostToken.Cluster(servers(), authority()),
            Secrets.random(JoinToken.SECRET_BYTES));
    return new HostTokensResource.Made(token.text(), token.bearer());
  }

  /** The same for a paired site; see {@link PairsResource.OwnEndpoint}. */
  Endpoint endpoint(List<String> addresses) throws IOException {
    if (addresses.isEmpty()) {
      return new Endpoint(servers(), authority());
    }
    // Servers present the administrator's certificate to callers that use one of its names.
    Path named = ClusterDirectory.of(settings).dashboardCertificate();
    return new Endpoint(addresses, authority(), Files.exists(named) ? authority(named, "") : "");
  }

  List<String> servers() {
    return adminUrls(settings, Stream.concat(Stream.of(status.self()), status.members().stream()));
  }

  private String authority() throws IOException {
    String certificate = settings.get(ServerSettings.ADMIN_TLS_CERTIFICATE);
    return certificate.isEmpty()
        ? ""
        : authority(Path.of(certificate), settings.get(ServerSettings.PEER_TLS_AUTHORITY));
  }

  /** The URLs for a token, which must stay short. */
  static List<String> adminUrls(NodeSettings settings, Stream<Member> members) {
    return allAdminUrls(settings, members).stream()
        .limit(settings.get(ServerSettings.ADMIN_GROUP).size() + (long) MAX_SERVERS)
        .toList();
  }

  /** The shared addresses come first, since they outlast the servers. */
  static List<String> allAdminUrls(NodeSettings settings, Stream<Member> members) {
    return Stream.concat(
            settings.get(ServerSettings.ADMIN_GROUP).stream().map(shared -> url(settings, shared)),
            members.map(member -> adminUrl(settings, member)).distinct())
        .toList();
  }

  static String adminUrl(NodeSettings settings, Member member) {
    return url(settings, address(member));
  }

  private static String url(NodeSettings settings, HostPort address) {
    return (settings.get(ServerSettings.ADMIN_TLS_CERTIFICATE).isEmpty() ? "http://" : "https://")
        + address;
  }

  /** A server that listens on all addresses is reached where hosts log in. */
  private static HostPort address(Member member) {
    HostPort admin = HostPort.parse(member.admin());
    return admin.host().matches("[0.:]+")
        ? HostPort.parse(member.portals().get(0)).withPort(admin.port())
        : admin;
  }

  /**
   * Returns the certificate that a host should trust: the last of the server's chain, or its issuer
   * if that is known. The issuer is better, because a server's own certificate matches neither
   * another server nor its own renewal.
   *
   * @param peers the file of the servers' authorities; may be empty
   */
  static String authority(Path file, String peers) throws IOException {
    List<X509Certificate> chain = PemFiles.chain(CertificateAuthorities.read(file));
    X509Certificate last = chain.get(chain.size() - 1);
    List<X509Certificate> known =
        peers.isEmpty() || PemFiles.isRoot(last)
            ? List.of()
            : CertificateAuthorities.read(Path.of(peers));
    try {
      return Base64.getEncoder()
          .encodeToString(
              known.stream()
                  .filter(issuer -> CertificateAuthorities.hasSigned(issuer, last))
                  .max(Comparator.comparing(X509Certificate::getNotAfter))
                  .orElse(last)
                  .getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IOException(file + " can't be used", e);
    }
  }
}
