package io.sandrift.server.node.member;

import io.sandrift.volume.text.TokenText;
import io.sandrift.volume.text.Words;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * The token with which a new machine joins the cluster: the addresses to contact, the fingerprint
 * of the cluster's certificate authority, and a secret. Its text ends in a checksum, so that a
 * typing error can be told apart from a refusal.
 *
 * @param addresses IP addresses of some machines
 * @param fingerprint the SHA-256 of the authority's certificate
 */
public record JoinToken(List<String> addresses, String fingerprint, String secret) {

  public static final int SECRET_BYTES = 16;

  private static final String PREFIX = "sandrift1-";
  private static final int FINGERPRINT_BYTES = 32;
  private static final int HEAD_BYTES = FINGERPRINT_BYTES + SECRET_BYTES;

  public String text() {
    byte[] places = String.join(",", addresses).getBytes(StandardCharsets.US_ASCII);
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + places.length);
    bytes.put(HexFormat.of().parseHex(fingerprint + secret)).put(places);
    return PREFIX + TokenText.encode(bytes.array());
  }

  /**
   * @throws IllegalArgumentException if it is no token; the message doesn't quote it
   */
  public static JoinToken parse(String typed) {
    String text = TokenText.requireAlphabet(Words.withoutBlanks(typed));
    if (!text.startsWith(PREFIX)) {
      throw new IllegalArgumentException(
          "this is no join token: one begins with "
              + PREFIX
              + ", and 'sandrift cluster token' prints it");
    }
    byte[] bytes = TokenText.decode(text.substring(PREFIX.length()), HEAD_BYTES + 1);
    int end = bytes.length;
    return new JoinToken(
        List.of(
            new String(bytes, HEAD_BYTES, end - HEAD_BYTES, StandardCharsets.US_ASCII).split(",")),
        HexFormat.of().formatHex(bytes, 0, FINGERPRINT_BYTES),
        HexFormat.of().formatHex(bytes, FINGERPRINT_BYTES, HEAD_BYTES));
  }

  /** What the cluster stores in place of the secret. */
  public static String hash(String secret) {
    return Secrets.sha256(secret.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return "a token for " + addresses;
  }
}
