package io.sandrift.server.store.unit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

class UnitLocksTest {

  private final UnitLocks locks = new UnitLocks();

  private boolean isHeld(long unit) {
    return locks.of(unit).isWriteLocked();
  }

  @Test
  void aReaderOfAnyUnitIsAwaited() {
    long stamp = locks.of(1000).readLock();
    Thread waiter = new Thread(locks::awaitHolders);
    waiter.start();
    await().until(() -> waiter.getState() == Thread.State.WAITING);

    locks.of(1000).unlockRead(stamp);

    await().until(() -> !waiter.isAlive());
    assertThat(locks.of(1000).isWriteLocked()).isFalse();
  }
}
