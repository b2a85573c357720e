package io.sandrift.server.store.checksum;

import java.util.Arrays;

/**
 * The locks of an extent file's spans. A span is the blocks whose checksums share a page, and many
 * spans share a lock. Safe for all threads.
 */
final class SpanLocks {

  private static final int LOCKS = 256;

  /** Held while a span's data or checksums change. */
  static final class Lock {

    /** Guarded by this. */
    private long changes;

    /** To be called before data change, by the holder. */
    synchronized void noteChange() {
      changes++;
    }

    /** While this stays the same, data that were read without the lock are current. */
    synchronized long changes() {
      return changes;
    }
  }

  private final Lock[] locks = new Lock[LOCKS];

  SpanLocks() {
    Arrays.setAll(locks, i -> new Lock());
  }

  Lock of(long position) {
    return locks[ChecksummedFile.spanAt(position) % LOCKS];
  }

  /** Returns once the changes in progress have ended. */
  void awaitHolders() {
    for (Lock lock : locks) {
      synchronized (lock) {
        // The previous holder has finished.
      }
    }
  }
}
