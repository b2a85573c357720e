package io.sandrift.server.store.file;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Does a blocking read of an arbitrary range through a descriptor with O_DIRECT, which itself
 * accepts only whole, aligned pages.
 */
final class DirectRead {

  private static final int PAGE_BYTES = 4096;
  private static final int EINTR = 4;
  private static final int EINVAL = 22;

  static {
    // Not libc's own: a preloaded library may replace it, as it may Java's reads.
    Native.register(DirectRead.class, NativeLibrary.getProcess());
  }

  private DirectRead() {}

  /**
   * Fills the destination. What lies behind the end of the file reads as zeros.
   *
   * @return false if the file system refuses direct I/O; the destination is then unchanged
   */
  static boolean read(int descriptor, ByteBuffer destination, long position) throws IOException {
    int skipped = (int) (position % PAGE_BYTES);
    int length = (skipped + destination.remaining() + PAGE_BYTES - 1) & -PAGE_BYTES;
    ByteBuf scratch = PooledByteBufAllocator.DEFAULT.directBuffer(length + PAGE_BYTES);
    try {
      ByteBuffer pages =
          scratch.nioBuffer(0, length + PAGE_BYTES).alignedSlice(PAGE_BYTES).slice(0, length);
      if (!fill(descriptor, pages, position - skipped)) {
        return false;
      }
      destination.put(pages.slice(skipped, destination.remaining()));
      return true;
    } finally {
      scratch.release();
    }
  }

  private static boolean fill(int descriptor, ByteBuffer pages, long position) throws IOException {
    long address = BufferAddress.of(pages);
    while (pages.hasRemaining()) {
      int done = pages.position();
      long count = pread(descriptor, address + done, pages.remaining(), position + done);
      int errno = count < 0 ? Native.getLastError() : 0;
      if (errno == EINVAL) {
        return false;
      }
      if (errno != 0 && errno != EINTR) {
        throw LinuxFile.failure(errno);
      }
      pages.position(done + (int) Math.max(0, count));
      // An error can also end a read early, so only the file's length tells its end.
      if (count == 0
          || (pages.hasRemaining()
              && position + pages.position() >= LinuxFile.sizeOf(descriptor))) {
        Zeros.fill(pages);
      }
    }
    return true;
  }

  /** Takes 64-bit positions on 64-bit Linux. The name pread64 is missing in musl. */
  private static native long pread(int descriptor, long address, long length, long position);
}
