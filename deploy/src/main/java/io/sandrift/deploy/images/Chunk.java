package io.sandrift.deploy.images;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A byte range of a volume that is being copied. It holds data, stands for zeros, or marks a range
 * that could not be read.
 *
 * @param data on the heap, from position 0, and never changed; null for zeros, of any length
 * @param isLost whether the source couldn't give these bytes; zeros stand in for them
 */
public record Chunk(long offset, long length, @Nullable ByteBuffer data, boolean isLost) {

  public static final int MAX_DATA_BYTES = 1 << 20;

  /** Granularity of zero detection. */
  private static final int GRAIN_BYTES = 64 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(MAX_DATA_BYTES);

  public static Chunk of(long offset, ByteBuffer data) {
    return new Chunk(offset, data.remaining(), data.slice(), false);
  }

  public static Chunk zeros(long offset, long length) {
    return new Chunk(offset, length, null, false);
  }

  public static Chunk lost(long offset, long length) {
    return new Chunk(offset, length, null, true);
  }

  /** The requested number of zeros, at most {@link #MAX_DATA_BYTES}. */
  static ByteBuffer zeroBytes(long length) {
    return ZEROS.slice(0, (int) Math.min(length, MAX_DATA_BYTES));
  }

  public long end() {
    return offset + length;
  }

  boolean isZero() {
    return data == null || data.equals(zeroBytes(length));
  }

  long dataBytes() {
    return data == null ? 0 : length;
  }

  /** Splits this chunk into runs of data and runs of zeros. */
  List<Chunk> splitAtZeros() {
    if (data == null) {
      return List.of(this);
    }
    List<Chunk> runs = new ArrayList<>();
    for (int at = 0; at < data.limit(); ) {
      int begin = at;
      boolean isZero = isZero(data, at);
      do {
        at = Math.min(at + GRAIN_BYTES, data.limit());
      } while (at < data.limit() && isZero(data, at) == isZero);
      runs.add(
          isZero
              ? zeros(offset + begin, at - begin)
              : of(offset + begin, data.slice(begin, at - begin)));
    }
    return runs;
  }

  private static boolean isZero(ByteBuffer data, int at) {
    int length = Math.min(GRAIN_BYTES, data.limit() - at);
    return data.slice(at, length).equals(zeroBytes(length));
  }
}
