package io.sandrift.server.store;

/**
 * A store's flushes since it was opened, and its unflushed bytes.
 *
 * @param dirtyBytes written since the last flush of their volume; what the operating system has
 *     written back by itself meanwhile is not taken off
 * @param flushes syncs that ended, each for all flushes that waited for it
 * @param flushNanos the time that they took, all together
 * @param isStalled whether writes are slowed down or held back now
 */
public record StoreActivity(long dirtyBytes, long flushes, long flushNanos, boolean isStalled) {

  /** A copy for a store whose disk accepts no writes. */
  public StoreActivity stalled() {
    return new StoreActivity(dirtyBytes, flushes, flushNanos, true);
  }
}
