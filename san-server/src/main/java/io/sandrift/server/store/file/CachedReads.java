package io.sandrift.server.store.file;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads from the page cache without ever waiting for the disk, by preadv2 with RWF_NOWAIT on 64-bit
 * Linux. It is linked separately from the other system calls, since older C libraries lack this
 * one: the first use then throws a {@link LinkageError}.
 */
final class CachedReads {

  /** preadv2(2): RWF_NOWAIT. */
  private static final int WITHOUT_WAITING = 8;

  /** A struct iovec for each thread. JNA would copy an array at each call. */
  private static final ThreadLocal<ByteBuffer> VECTORS =
      ThreadLocal.withInitial(
          () -> ByteBuffer.allocateDirect(2 * Long.BYTES).order(ByteOrder.nativeOrder()));

  static {
    // Not libc's own: a preloaded library may replace it, as it may Java's reads.
    Native.register(CachedReads.class, NativeLibrary.getProcess());
  }

  private CachedReads() {}

  /**
   * Reads into what remains of a direct buffer, and leaves its position alone.
   *
   * @return the number of bytes, or the negative errno
   */
  static long read(int descriptor, ByteBuffer destination, long position) {
    ByteBuffer vector = VECTORS.get();
    vector.putLong(0, BufferAddress.of(destination) + destination.position());
    vector.putLong(Long.BYTES, destination.remaining());
    try {
      long count = preadv2(descriptor, BufferAddress.of(vector), 1, position, WITHOUT_WAITING);
      return count < 0 ? -Native.getLastError() : count;
    } finally {
      Reference.reachabilityFence(destination);
    }
  }

  private static native long preadv2(
      int descriptor, long vector, int count, long position, int flags);
}
