package io.sandrift.server.store.unit;

import java.util.concurrent.locks.StampedLock;

/**
 * A few hundred striped read-write locks for the stripe units of a volume. Several volumes may
 * share one set. Readers share a stripe unit's lock; writers hold it exclusively.
 *
 * <p>Code that relies on its caller's lock asserts that. The tests enable assertions; in production
 * the compiler removes these calls. A {@link StampedLock} knows no owner, so a missing lock is
 * overlooked while another thread holds it.
 */
public final class UnitLocks {

  private static final int COUNT = 256;

  private final StampedLock[] locks = new StampedLock[COUNT];

  public UnitLocks() {
    for (int i = 0; i < COUNT; i++) {
      locks[i] = new StampedLock();
    }
  }

  public StampedLock of(long unit) {
    return locks[(int) (unit % COUNT)];
  }

  public void assertHeld(long unit) {
    assert of(unit).isWriteLocked() || of(unit).isReadLocked()
        : "unit " + unit + " is read without its lock";
  }

  void assertExclusive(long unit) {
    assert of(unit).isWriteLocked() : "unit " + unit + " is changed without its exclusive lock";
  }

  /** Returns once all who hold a lock now have released it. */
  void awaitHolders() {
    for (StampedLock lock : locks) {
      lock.unlockWrite(lock.writeLock());
    }
  }
}
