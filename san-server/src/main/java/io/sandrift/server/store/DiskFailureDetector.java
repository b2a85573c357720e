package io.sandrift.server.store;

/**
 * Distinguishes a failed disk from a bad sector. The disk counts as failed when I/O has failed in
 * three stripe units in a row, with no success in between. Safe for all threads.
 */
final class DiskFailureDetector {

  private static final int MAX_FAILURES = 3;

  private volatile int failures;

  /** Guarded by this. */
  private long lastUnit;

  /** Writes nothing while all is well, since every I/O comes here. */
  void succeeded() {
    if (failures != 0) {
      failures = 0;
    }
  }

  synchronized void failed(long unit) {
    if (failures == 0 || unit != lastUnit) {
      failures = Math.min(MAX_FAILURES, failures + 1);
    }
    lastUnit = unit;
  }

  boolean hasFailed() {
    return failures == MAX_FAILURES;
  }
}
