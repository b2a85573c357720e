package io.sandrift.server.store.snapshot;

/**
 * Receives the byte ranges in which two views of a volume (such as two snapshots) differ, in
 * ascending order.
 */
@FunctionalInterface
public interface ChangeSink {

  /**
   * @param offset in bytes from the volume's start
   * @param isZero whether the range is known to read as zeros now
   */
  void changed(long offset, long length, boolean isZero);
}
