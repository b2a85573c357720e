package io.sandrift.server.store.health;

/**
 * Distinguishes a failed disk from a bad sector. The disk counts as failed when I/O has failed in
 * three stripe units in a row, with no success in between. Safe for all threads.
 */
public final class DiskFailureDetector {

  private static final int MAX_FAILURES = 3;

  private volatile int failures;

  /** Guarded by this. */
  private long lastUnit;

  /** Writes nothing while all is well, since every I/O comes here. */
  public void succeeded() {
    if (failures != 0) {
      failures = 0;
    }
  }

  public synchronized void failed(long unit) {
    if (failures == 0 || unit != lastUnit) {
      failures = Math.min(MAX_FAILURES, failures + 1);
    }
    lastUnit = unit;
  }

  public boolean hasFailed() {
    return failures == MAX_FAILURES;
  }
}
