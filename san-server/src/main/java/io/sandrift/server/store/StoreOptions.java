package io.sandrift.server.store;

import io.sandrift.server.store.cache.StoreCache;
import java.time.Duration;

/**
 * The settings of one store: its space limits, threads, write log and cache.
 *
 * @param capacityBytes how many bytes of extents it may hold; 0 for as many as fit in the file
 *     system
 * @param reserveBytes how much of the file system is to stay free, so that the index can always be
 *     written
 * @param ioThreads how many threads do the I/O that the page cache doesn't answer, 1 or more
 * @param flushTarget writes are slowed down when a flush would take longer than this
 * @param logBytes the size of its write log's ring, in whole pages
 * @param isIsolated whether a hang must stop only this store: no event loop waits for it
 * @param cache where its maps are kept, with those of the server's other stores
 */
public record StoreOptions(
    long capacityBytes,
    long reserveBytes,
    int ioThreads,
    Duration flushTarget,
    int logBytes,
    boolean isIsolated,
    StoreCache cache) {

  public static final StoreOptions DEFAULT = new StoreOptions(0, 256L * 1024 * 1024, 8);

  public StoreOptions(long capacityBytes, long reserveBytes, int ioThreads) {
    this(capacityBytes, reserveBytes, ioThreads, Duration.ofSeconds(15));
  }

  public StoreOptions(long capacityBytes, long reserveBytes, int ioThreads, Duration flushTarget) {
    this(capacityBytes, reserveBytes, ioThreads, flushTarget, 64 << 20, false, StoreCache.SHARED);
  }

  public StoreOptions isolated() {
    return new StoreOptions(
        capacityBytes, reserveBytes, ioThreads, flushTarget, logBytes, true, cache);
  }

  public StoreOptions {
    if (capacityBytes < 0 || reserveBytes < 0 || ioThreads < 1) {
      throw new IllegalArgumentException(
          "capacity and reserve are 0 or more, and I/O threads 1 or more");
    }
  }
}
