package io.sandrift.server.store.file;

import java.nio.ByteBuffer;

/** A shared read-only buffer of zeros, for writes and comparisons. */
public final class Zeros {

  private static final int BYTES = 256 * 1024;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(BYTES).asReadOnlyBuffer();

  private Zeros() {}

  /** Fills what remains of a buffer. */
  public static void fill(ByteBuffer destination) {
    while (destination.hasRemaining()) {
      destination.put(buffer(destination.remaining()));
    }
  }

  /** At most {@code length} zeros, or as many as there are at once. */
  public static ByteBuffer buffer(int length) {
    return ZEROS.duplicate().limit(Math.min(length, BYTES));
  }

  /** Whether all its remaining bytes are zeros. The buffer is left as it was. */
  public static boolean isAll(ByteBuffer bytes) {
    for (int at = bytes.position(); at < bytes.limit(); at += BYTES) {
      int length = Math.min(BYTES, bytes.limit() - at);
      if (!bytes.slice(at, length).equals(buffer(length))) {
        return false;
      }
    }
    return true;
  }
}
