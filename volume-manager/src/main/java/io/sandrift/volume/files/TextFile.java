package io.sandrift.volume.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads text that a person saved with any editor: UTF-8, with or without a byte-order mark, with
 * Unix or Windows line endings. Any other encoding is refused with a message that names it, because
 * a wrong guess would silently change passwords and names. The path {@code -} is standard input.
 */
public final class TextFile {

  /** Size limit: enough for any hand-written file, but rejects a disk image. */
  private static final int MAX_BYTES = 1 << 20;

  private static final Path STANDARD_INPUT = Path.of("-");

  private static final char MARK = '\ufeff';

  private TextFile() {}

  /** Whether the path stands for standard input, or for standard output when writing. */
  public static boolean isStandard(Path path) {
    return path.equals(STANDARD_INPUT);
  }

  /**
   * The text, without a byte-order mark.
   *
   * @throws IOException saying what is wrong with which file, and what to do
   */
  public static String read(Path path) throws IOException {
    String text = exact(path);
    if (text.indexOf('\0') >= 0) {
      throw new IOException(
          name(path) + " has NUL characters, as UTF-16 and binary files have; save it as UTF-8");
    }
    return text.isEmpty() || text.charAt(0) != MARK ? text : text.substring(1);
  }

  /**
   * Returns the exact text, including a byte-order mark. For values that have been read this way
   * since the first start, and must not change.
   *
   * @throws IOException as {@link #read}
   */
  public static String exact(Path path) throws IOException {
    byte[] bytes = bytes(path);
    if (bytes.length >= 2
        && ((bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe)
            || (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff))) {
      throw new IOException(
          name(path) + " is in UTF-16, which Windows calls Unicode; save it as UTF-8");
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new IOException(
          name(path)
              + ", line "
              + lineOfFirstFault(bytes)
              + ", has a character that isn't in UTF-8; save the file as UTF-8",
          e);
    }
  }

  /** The first line of a text, without its end; empty if there is none. */
  public static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  static byte[] bytes(Path path) throws IOException {
    byte[] bytes;
    if (isStandard(path)) {
      bytes = System.in.readNBytes(MAX_BYTES + 1);
    } else if (Files.isDirectory(path)) {
      throw new IOException(path + " is a directory; expected a file");
    } else {
      try (InputStream stream = Files.newInputStream(path)) {
        bytes = stream.readNBytes(MAX_BYTES + 1);
      } catch (IOException e) {
        throw new IOException(FileFailure.describe(e), e);
      }
    }
    if (bytes.length > MAX_BYTES) {
      throw new IOException(name(path) + " is larger than 1MiB; is it the right file?");
    }
    return bytes;
  }

  private static String name(Path path) {
    return isStandard(path) ? "standard input" : path.toString();
  }

  /**
   * Finds the first line that is not valid UTF-8. Lines can be decoded separately, because no UTF-8
   * character contains a line feed byte.
   */
  private static int lineOfFirstFault(byte[] bytes) {
    int line = 1;
    int begin = 0;
    for (int at = 0; at < bytes.length; at++) {
      if (bytes[at] == '\n') {
        if (!isValid(Arrays.copyOfRange(bytes, begin, at))) {
          return line;
        }
        line++;
        begin = at + 1;
      }
    }
    return line;
  }

  private static boolean isValid(byte[] bytes) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }
}
