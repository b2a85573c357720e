package io.sandrift.volume.text;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Turns the bytes of a token into text that a user can copy, and back. The text ends in a checksum,
 * so that a typing error can be told apart from a refusal.
 */
public final class TokenText {

  private static final Pattern FOREIGN = Pattern.compile("[^A-Za-z0-9_-]");

  private TokenText() {}

  /**
   * Returns a whole token, with its prefix, if it has only the characters that tokens have.
   *
   * @throws IllegalArgumentException naming the first other character, but nothing of the token
   */
  public static String requireAlphabet(String token) {
    Matcher foreign = FOREIGN.matcher(token);
    if (foreign.find()) {
      int character = foreign.group().codePointAt(0);
      throw new IllegalArgumentException(
          "the token has the character U+%04X (%s), which no token has; give it without quotes or other text"
              .formatted(
                  character,
                  Objects.toString(Character.getName(character), "unassigned")
                      .toLowerCase(Locale.ROOT)));
    }
    return token;
  }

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
