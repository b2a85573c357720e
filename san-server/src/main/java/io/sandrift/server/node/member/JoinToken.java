package io.sandrift.server.node.member;

import io.sandrift.volume.text.PastedToken;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;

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
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + places.length + Integer.BYTES);
    bytes.put(HexFormat.of().parseHex(fingerprint + secret)).put(places);
    return PREFIX + encoded(bytes);
  }

  /** Appends a checksum, for which the buffer must have space left, and encodes the result. */
  static String encoded(ByteBuffer bytes) {
    byte[] all = new byte[bytes.capacity()];
    bytes.get(0, all);
    ByteBuffer.wrap(all).putInt(bytes.position(), checksum(all));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(all);
  }

  /**
   * @throws IllegalArgumentException if it is no token; the message doesn't quote it
   */
  public static JoinToken parse(String typed) {
    String text = PastedToken.unwrapped(typed);
    if (!text.startsWith(PREFIX)) {
      throw new IllegalArgumentException(
          "this is no join token: one begins with "
              + PREFIX
              + ", and 'sandrift cluster token' prints it");
    }
    byte[] bytes = decoded(text.substring(PREFIX.length()), HEAD_BYTES);
    int end = bytes.length;
    return new JoinToken(
        List.of(
            new String(bytes, HEAD_BYTES, end - HEAD_BYTES, StandardCharsets.US_ASCII).split(",")),
        HexFormat.of().formatHex(bytes, 0, FINGERPRINT_BYTES),
        HexFormat.of().formatHex(bytes, FINGERPRINT_BYTES, HEAD_BYTES));
  }

  /**
   * Decodes a token, verifies its checksum, and returns the bytes before that. There must be more
   * than {@code headBytes}.
   */
  static byte[] decoded(String encoded, int headBytes) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(encoded);
    } catch (IllegalArgumentException e) {
      bytes = new byte[0];
    }
    int end = bytes.length - Integer.BYTES;
    if (end <= headBytes || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes)) {
      throw new IllegalArgumentException(
          "the token is mistyped or cut short; copy all of it again");
    }
    return Arrays.copyOf(bytes, end);
  }

  /** What the cluster stores in place of the secret. */
  public static String hash(String secret) {
    return Secrets.sha256(secret.getBytes(StandardCharsets.UTF_8));
  }

  private static int checksum(byte[] bytes) {
    CRC32 sum = new CRC32();
    sum.update(bytes, 0, bytes.length - Integer.BYTES);
    return (int) sum.getValue();
  }

  @Override
  public String toString() {
    return "a token for " + addresses;
  }
}
