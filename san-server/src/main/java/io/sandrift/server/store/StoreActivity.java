package io.sandrift.server.store;

/**
 * The flush statistics of a store since it was opened, and its unflushed bytes.
 *
 * @param dirtyBytes written since the last flush of their volume, including what the operating
 *     system has written back by itself since then
 * @param flushes completed syncs, each of which served all flushes that waited for it
 * @param flushNanos the total time of those syncs
 * @param isStalled whether writes are throttled or blocked now
 */
public record StoreActivity(long dirtyBytes, long flushes, long flushNanos, boolean isStalled) {

  /** A copy for a store whose disk accepts no writes. */
  public StoreActivity stalled() {
    return new StoreActivity(dirtyBytes, flushes, flushNanos, true);
  }
}
