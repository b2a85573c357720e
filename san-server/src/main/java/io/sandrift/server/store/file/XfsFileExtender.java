package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Extends an extent file on XFS before a write beyond its end, to avoid XFS's speculative
 * preallocation. Safe for all threads.
 *
 * <p>For such a write, XFS preallocates more space after the end of the file, and keeps it once the
 * file has grown past it. Slots that hold one block would then take their whole size. A write
 * within the file's length gets only its own blocks, whatever the mount options are.
 */
final class XfsFileExtender {
  /** The smallest slot, so that the file never ends behind the slot that is written. */
  private static final int STEP_BYTES = 64 << 10;

  private final LinuxFile file;

  /** The file has at least this length. Written under this. */
  private volatile long length;

  XfsFileExtender(LinuxFile file) {
    this.file = file;
  }

  static boolean isNeededBy(Path file, String fileSystem) {
    return fileSystem.equals("xfs") && String.valueOf(file.getFileName()).startsWith("extents-");
  }

  /** Must precede every write, or this might cut off what another thread has appended. */
  void cover(long end) throws IOException {
    if (end > length) {
      grow(end);
    }
  }

  private synchronized void grow(long end) throws IOException {
    if (end > length) {
      long wanted = end + Math.floorMod(-end, STEP_BYTES);
      long size = file.size();
      if (size < wanted) {
        file.setSize(wanted);
      }
      length = Math.max(size, wanted);
    }
  }

  /** Precedes the closing of the descriptor, whose number another file may get. */
  synchronized void stop() {
    length = Long.MAX_VALUE;
  }

  synchronized void noteTruncated() {
    length = 0;
  }
}
