package io.sandrift.server.store.space;

/**
 * The capacity and the used space of a store, in bytes.
 *
 * @param capacity how much it may hold, as far as is known now
 * @param allocated in extents of volumes, less what was trimmed within them
 * @param reclaiming freed by volumes, but not yet reusable
 */
public record StoreUsage(long capacity, long allocated, long reclaiming) {

  /** The bytes that new extents can still take, now or after reclaiming. */
  public long free() {
    return Math.max(0, capacity - allocated);
  }

  /** Whether over a quarter is free right now, so that freeing more space may wait. */
  public boolean hasAmpleSpace() {
    return free() - reclaiming > capacity / 4;
  }

  /** This usage if so many bytes were freed. */
  public StoreUsage less(long bytes) {
    return new StoreUsage(capacity, Math.max(0, allocated - bytes), reclaiming);
  }
}
