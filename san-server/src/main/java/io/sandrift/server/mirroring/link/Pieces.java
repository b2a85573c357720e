package io.sandrift.server.mirroring.link;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.volume.text.Hashes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Encodes the content of some ranges of a snapshot. Each piece has one byte that says what follows:
 * nothing, because the standby has the same or because it is all zeros, or else the data.
 */
public final class Pieces {

  /** The limits of one request. */
  public static final int MAX_COUNT = 256;

  public static final int MAX_BYTES = 1 << 20;

  private static final int SECTOR_BYTES = 512;
  private static final byte SAME = 0;
  private static final byte ZEROS = 1;
  private static final byte DATA = 2;

  /**
   * A range that is asked for.
   *
   * @param hash the {@link Pieces#hash} of what the standby has there; empty to get it anyway
   */
  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  @JsonPropertyOrder({"offset", "length", "hash"})
  public record Piece(long offset, int length, String hash) implements VolumeIo.Span {

    public Piece {
      Objects.requireNonNull(hash, "hash");
      if (offset < 0 || length <= 0 || offset % SECTOR_BYTES != 0 || length % SECTOR_BYTES != 0) {
        throw new IllegalArgumentException("a range can't have " + length + " bytes at " + offset);
      }
    }
  }

  private static final byte[] ZERO_BYTES = new byte[4096];

  private Pieces() {}

  public static long bytes(List<Piece> pieces) {
    return pieces.stream().mapToLong(Piece::length).sum();
  }

  public static String hash(byte[] content) {
    return Base64.getEncoder().encodeToString(Hashes.sha256().digest(content));
  }

  public static boolean isZero(byte[] content, int from, int to) {
    for (int at = from; at < to; at += ZERO_BYTES.length) {
      int length = Math.min(ZERO_BYTES.length, to - at);
      if (!Arrays.equals(content, at, at + length, ZERO_BYTES, 0, length)) {
        return false;
      }
    }
    return true;
  }

  public static byte[] encode(List<Piece> pieces, List<byte[]> contents) {
    ByteBuffer answer = ByteBuffer.allocate(pieces.size() + (int) bytes(pieces));
    for (int i = 0; i < pieces.size(); i++) {
      byte[] content = contents.get(i);
      String theirs = pieces.get(i).hash();
      if (!theirs.isEmpty() && theirs.equals(hash(content))) {
        answer.put(SAME);
      } else if (isZero(content, 0, content.length)) {
        answer.put(ZEROS);
      } else {
        answer.put(DATA).put(content);
      }
    }
    return Arrays.copyOf(answer.array(), answer.position());
  }

  /**
   * Returns the content of those pieces that the standby doesn't have.
   *
   * @throws IllegalArgumentException if the answer doesn't fit the request
   */
  public static Map<Piece, byte[]> decode(List<Piece> pieces, byte[] encoded) {
    ByteBuffer answer = ByteBuffer.wrap(encoded);
    Map<Piece, byte[]> contents = new LinkedHashMap<>();
    for (Piece piece : pieces) {
      int kind = answer.hasRemaining() ? answer.get() : -1;
      if (kind == ZEROS) {
        contents.put(piece, new byte[piece.length()]);
      } else if (kind == DATA && answer.remaining() >= piece.length()) {
        byte[] content = new byte[piece.length()];
        answer.get(content);
        contents.put(piece, content);
      } else if (kind != SAME || piece.hash().isEmpty()) {
        throw new IllegalArgumentException("the data for byte " + piece.offset() + " are missing");
      }
    }
    if (answer.hasRemaining()) {
      throw new IllegalArgumentException("it has more data than were asked for");
    }
    return contents;
  }
}
