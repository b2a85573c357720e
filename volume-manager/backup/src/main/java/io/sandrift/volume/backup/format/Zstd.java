package io.sandrift.volume.backup.format;

import io.airlift.compress.zstd.ZstdCompressor;
import io.airlift.compress.zstd.ZstdDecompressor;
import java.util.Arrays;
import java.util.Optional;

/**
 * Compresses the data of backups and mirrors with zstd. It is the only class that knows the
 * library. The first byte says whether the rest is compressed, so that random data grow by no more.
 */
public final class Zstd {

  private static final byte PLAIN = 0;
  private static final byte ZSTD = 1;

  private Zstd() {}

  public static byte[] pack(byte[] content) {
    ZstdCompressor compressor = new ZstdCompressor();
    byte[] body = new byte[1 + compressor.maxCompressedLength(content.length)];
    int length = compressor.compress(content, 0, content.length, body, 1, body.length - 1);
    body[0] = ZSTD;
    if (length >= content.length) {
      body[0] = PLAIN;
      length = content.length;
      System.arraycopy(content, 0, body, 1, length);
    }
    return Arrays.copyOf(body, 1 + length);
  }

  /** Returns nothing if the bytes are damaged, or unpack to more than the limit. */
  public static Optional<byte[]> unpack(byte[] body, int maxBytes) {
    if (body.length == 0 || (body[0] != PLAIN && body[0] != ZSTD)) {
      return Optional.empty();
    }
    if (body[0] == PLAIN) {
      return Optional.of(Arrays.copyOfRange(body, 1, body.length));
    }
    try {
      byte[] content = new byte[maxBytes];
      int length =
          new ZstdDecompressor().decompress(body, 1, body.length - 1, content, 0, maxBytes);
      return Optional.of(length == maxBytes ? content : Arrays.copyOf(content, length));
    } catch (RuntimeException malformed) {
      return Optional.empty();
    }
  }
}
