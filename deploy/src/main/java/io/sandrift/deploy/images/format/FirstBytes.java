package io.sandrift.deploy.images.format;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The first 64 KiB of a file or stream, used to detect its format. Shorter input is padded with
 * zeros.
 */
public final class FirstBytes {

  /** Enough for every header that is judged, and for the descriptor inside a VMDK file. */
  private static final int LENGTH = 64 << 10;

  private final byte[] bytes;

  private FirstBytes(byte[] bytes) {
    this.bytes = Arrays.copyOf(bytes, LENGTH);
  }

  /** Leaves the stream where it was. */
  public static FirstBytes peek(BufferedInputStream in) throws IOException {
    in.mark(LENGTH);
    FirstBytes first = new FirstBytes(in.readNBytes(LENGTH));
    in.reset();
    return first;
  }

  public static FirstBytes of(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new FirstBytes(in.readNBytes(LENGTH));
    }
  }

  boolean hasText(int offset, String text) {
    return has(offset, text.getBytes(StandardCharsets.US_ASCII));
  }

  boolean hasHex(int offset, String hex) {
    return has(offset, HexFormat.of().parseHex(hex));
  }

  private boolean has(int offset, byte[] magic) {
    return Arrays.equals(bytes, offset, offset + magic.length, magic, 0, magic.length);
  }

  ByteBuffer bigEndian() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  ByteBuffer littleEndian() {
    return bigEndian().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** The text from an offset up to the next zero byte. */
  String textAt(int offset) {
    int end = offset;
    while (end < LENGTH && bytes[end] != 0) {
      end++;
    }
    return new String(bytes, offset, end - offset, StandardCharsets.ISO_8859_1);
  }
}
