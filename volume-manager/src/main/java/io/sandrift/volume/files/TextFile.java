package io.sandrift.volume.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads text that a person saved with any editor: UTF-8, or UTF-16 with a byte-order mark. It never
 * guesses an encoding, because a wrong guess would silently change passwords and names. The path
 * {@code -} is standard input.
 */
public final class TextFile {

  /** Size limit: enough for any hand-written file, but rejects a disk image. */
  private static final int MAX_BYTES = 1 << 20;

  private static final Path STANDARD_INPUT = Path.of("-");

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
    try (BOMInputStream text =
        BOMInputStream.builder()
            .setByteArray(bytes(path))
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get()) {
      return decode(path, Charsets.toCharset(text.getBOMCharsetName(), UTF_8), text.readAllBytes());
    }
  }

  /**
   * Returns the exact text in UTF-8, including a byte-order mark. For values that have been read
   * this way since the first start, and must not change.
   *
   * @throws IOException as {@link #read}
   */
  public static String exact(Path path) throws IOException {
    return decode(path, UTF_8, bytes(path));
  }

  private static String decode(Path path, Charset charset, byte[] bytes) throws IOException {
    try {
      return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new IOException(name(path) + " isn't text in UTF-8; save it as UTF-8", e);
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
}
