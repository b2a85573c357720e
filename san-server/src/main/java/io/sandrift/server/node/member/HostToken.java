package io.sandrift.server.node.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.sandrift.server.admin.http.Tokens;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.text.TokenText;
import io.sandrift.volume.text.Words;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;

/**
 * The token with which a host attaches one volume: the volume's name, the access mode, a secret,
 * and the URLs of the admin API. Unlike a {@link JoinToken}, it holds the certificate authority's
 * whole certificate, because the admin API doesn't send that in its handshake.
 *
 * <pre>
 * "sdh1_" base64url(VOLUME " " ("r" | "w") ["x"] " " SECRET (" " URL)+ "\n" certificate CRC32)
 * </pre>
 */
public record HostToken(
    String volume, boolean isExclusive, boolean isReadOnly, Cluster cluster, String secret) {

  private static final String PREFIX = "sdh1_";

  /**
   * @param servers URLs of the admin API
   * @param authority its certificate as DER in base64; empty without TLS
   */
  public record Cluster(List<String> servers, String authority) {

    public SSLSocketFactory tls() {
      String pem = "-----BEGIN CERTIFICATE-----\n" + authority + "\n-----END CERTIFICATE-----";
      return CertificateAuthorities.context(authority.isEmpty() ? "" : pem).getSocketFactory();
    }
  }

  /**
   * Whether the text contains a host token's prefix. It can't be a volume's name, since those have
   * no underscore.
   */
  public static boolean looksLikeToken(String typed) {
    return Words.withoutBlanks(typed).contains(PREFIX);
  }

  /**
   * @param typed one that {@link #looksLikeToken}
   * @throws IllegalArgumentException if it is damaged; the message doesn't quote it
   */
  public static HostToken parse(String typed) {
    String text = TokenText.requireAlphabet(Words.withoutBlanks(typed));
    byte[] bytes = TokenText.decode(text.substring(PREFIX.length()), 1);
    String[] parts = new String(bytes, ISO_8859_1).split("\n", 2);
    List<String> words = List.of(parts[0].split(" "));
    if (parts.length < 2 || words.size() < 4) {
      throw new IllegalArgumentException("the token names no server; make a new one");
    }
    return new HostToken(
        words.get(0),
        words.get(1).contains("x"),
        !words.get(1).contains("w"),
        new Cluster(
            words.subList(3, words.size()),
            Base64.getEncoder().encodeToString(parts[1].getBytes(ISO_8859_1))),
        words.get(2));
  }

  public String text() {
    String use = (isReadOnly ? "r" : "w") + (isExclusive ? "x" : "");
    byte[] head =
        (String.join(" ", volume, use, secret, String.join(" ", cluster.servers())) + "\n")
            .getBytes(ISO_8859_1);
    byte[] certificate = Base64.getDecoder().decode(cluster.authority());
    return PREFIX
        + TokenText.encode(
            ByteBuffer.allocate(head.length + certificate.length)
                .put(head)
                .put(certificate)
                .array());
  }

  /** The bearer token for the admin API. */
  public String bearer() {
    return Tokens.HOST_PREFIX + secret;
  }

  @Override
  public String toString() {
    return "a token for volume " + volume;
  }
}
