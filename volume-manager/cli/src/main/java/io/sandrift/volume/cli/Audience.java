package io.sandrift.volume.cli;

import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.text.Hashes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers to which a saved token may be sent: those of the cluster that it belongs to.
 *
 * <p>The id that a server reports can't decide this, since any server can claim another cluster's.
 * The authority that {@code cluster init} has made identifies its cluster at every address. Any
 * other authority may sign for several clusters, so then the address must match too.
 */
public record Audience(List<String> places) {
  private static final String LINE = "# Only for: ";

  /** Just the server of this client. */
  public static Audience of(AdminClient server) {
    return new Audience(List.of(place(server)));
  }

  /**
   * The server of this client, and the other servers that it lists.
   *
   * @throws CommandFailure if it doesn't answer, or refuses the client's token
   */
  public static Audience ofCluster(AdminClient server) {
    String own = server.address().getAuthority();
    List<String> listed =
        server.get("/v1/servers", ServerList.class).value().servers().stream()
            .map(ServerView::admin)
            .filter(Objects::nonNull)
            .filter(address -> address.matches("[\\w.:\\[\\]-]+"))
            .toList();
    // Behind a tunnel, the servers' loopback addresses aren't those of this machine.
    Stream<String> others =
        listed.stream()
            .filter(
                address ->
                    listed.contains(own)
                        || !AdminClient.isLoopback(address.replaceFirst(":\\d+$", "")));
    return new Audience(
        Stream.concat(Stream.of(own), others)
            .map(address -> place(server, address))
            .distinct()
            .toList());
  }

  /** Finds the {@link #line} in a file's text. */
  static Optional<Audience> in(String text) {
    return text.lines()
        .filter(line -> line.startsWith(LINE))
        .findFirst()
        .map(line -> new Audience(List.of(line.substring(LINE.length()).split(" "))));
  }

  String line() {
    return LINE + String.join(" ", places);
  }

  boolean includes(AdminClient server) {
    return places.contains(place(server));
  }

  static String place(AdminClient server) {
    return place(server, server.address().getAuthority());
  }

  private static String place(AdminClient server, String address) {
    URI reached = server.address();
    String url = reached.getScheme() + "://" + address.toLowerCase(Locale.ROOT);
    String file = server.authorityFile();
    if (file == null) {
      return url;
    }
    List<X509Certificate> authorities = read(file);
    // Only the keys count, since an authority's certificate is reissued for new addresses.
    String keys =
        Hashes.hex(
            authorities.stream()
                .map(each -> Base64.getEncoder().encodeToString(each.getPublicKey().getEncoded()))
                .sorted()
                .collect(Collectors.joining(" ")),
            16);
    boolean isOfOneCluster =
        authorities.size() == 1
            && authorities
                .get(0)
                .getSubjectX500Principal()
                .getName()
                .startsWith(CertificateAuthorities.CLUSTER_SUBJECT);
    return (isOfOneCluster ? "authority" : url) + "#" + keys;
  }

  private static List<X509Certificate> read(String file) {
    try {
      return CertificateAuthorities.read(Path.of(file));
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "--admin-ca: " + FileFailure.describe(e), e);
    }
  }
}
