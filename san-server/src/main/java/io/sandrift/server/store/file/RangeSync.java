package io.sandrift.server.store.file;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.io.IOException;
import java.util.Set;

/**
 * Syncs a range of a file, as fdatasync(2) does for a whole file. Linux offers that only as
 * msync(2). The mapping is never touched, so it causes no page fault.
 */
final class RangeSync {

  /** Those whose O_DSYNC writes take the same path, and whose mmap(2) waits for no disk. */
  static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

  private static final int PROT_READ = 1;
  private static final int MAP_SHARED = 1;
  private static final int MS_SYNC = 4;

  static {
    // Not libc's own: a preloaded library may replace them, as it may Java's syncs.
    Native.register(RangeSync.class, NativeLibrary.getProcess());
  }

  private RangeSync() {}

  /**
   * @param descriptor open for writing; otherwise Linux syncs nothing
   * @return false if the part can't be mapped, as when it doesn't begin at a page
   */
  static boolean sync(int descriptor, long position, long length) throws IOException {
    long address = mmap(0, length, PROT_READ, MAP_SHARED, descriptor, position);
    if (address == -1) {
      return false;
    }
    try {
      if (msync(address, length, MS_SYNC) != 0) {
        throw new IOException("msync failed with errno " + Native.getLastError());
      }
      return true;
    } finally {
      munmap(address, length);
    }
  }

  private static native long mmap(
      long address, long length, int protection, int flags, int descriptor, long position);

  private static native int msync(long address, long length, int flags);

  private static native int munmap(long address, long length);
}
