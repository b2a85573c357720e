package io.sandrift.server.store;

import java.util.concurrent.locks.StampedLock;

/**
 * A few hundred striped read-write locks for the stripe units of a volume. Several volumes may
 * share one set. Readers share a stripe unit's lock; writers hold it exclusively.
 */
final class UnitLocks {

  private static final int COUNT = 256;

  private final StampedLock[] locks = new StampedLock[COUNT];

  UnitLocks() {
    for (int i = 0; i < COUNT; i++) {
      locks[i] = new StampedLock();
    }
  }

  StampedLock of(long unit) {
    return locks[(int) (unit % COUNT)];
  }

  /** Returns once all who hold a lock now have released it. */
  void awaitHolders() {
    for (StampedLock lock : locks) {
      lock.unlockWrite(lock.writeLock());
    }
  }
}
