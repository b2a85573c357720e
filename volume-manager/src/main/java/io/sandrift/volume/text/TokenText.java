package io.sandrift.volume.text;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32;

/**
 * Turns the bytes of a token into text that a user can copy, and back. The text ends in a checksum,
 * so that a typing error can be told apart from a refusal.
 */
public final class TokenText {

  private TokenText() {}

  public static String encode(byte[] content) {
    ByteBuffer all = ByteBuffer.allocate(content.length + Integer.BYTES);
    all.put(content).putInt(checksum(content, content.length));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(all.array());
  }

  /**
   * @throws IllegalArgumentException if the text is damaged, or holds fewer bytes than {@code
   *     minBytes}
   */
  public static byte[] decode(String text, int minBytes) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      bytes = new byte[0];
    }
    int end = bytes.length - Integer.BYTES;
    if (end < minBytes || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
      throw new IllegalArgumentException(
          "the token is mistyped or cut short; copy all of it again");
    }
    return Arrays.copyOf(bytes, end);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32 sum = new CRC32();
    sum.update(bytes, 0, length);
    return (int) sum.getValue();
  }
}
