package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

@SuppressWarnings("try") // the lock is held only to be closed
class UnitLocksTest {

  private final UnitLocks locks = new UnitLocks();

  private boolean isHeld(long unit) {
    return locks.of(unit).isWriteLocked();
  }

  @Test
  void allUnitsOfARangeAreHeldAndNoOther() {
    try (UnitLocks.Held held = locks.lock(10, 12)) {
      assertThat(isHeld(9)).isFalse();
      assertThat(isHeld(10)).isTrue();
      assertThat(isHeld(11)).isTrue();
      assertThat(isHeld(12)).isTrue();
      assertThat(isHeld(13)).isFalse();
    }
    assertThat(isHeld(10) || isHeld(11) || isHeld(12)).isFalse();
  }

  @Test
  void aRangeMayHaveMoreUnitsThanThereAreLocks() {
    try (UnitLocks.Held held = locks.lock(3, Integer.MAX_VALUE)) {
      for (int unit = 0; unit < 300; unit++) {
        assertThat(isHeld(unit)).isTrue();
      }
    }
    for (int unit = 0; unit < 300; unit++) {
      assertThat(isHeld(unit)).isFalse();
    }
  }

  /** Two ranges that share locks at both ends: each holds what the other needs, or neither. */
  @Test
  void rangesThatMeetDoNotWaitForEachOther() throws Exception {
    Thread other = new Thread(() -> lockOften(200, 300));
    other.start();
    lockOften(0, 220);
    other.join(20_000);
    assertThat(other.isAlive()).isFalse();
  }

  private void lockOften(long first, long last) {
    for (int i = 0; i < 5000; i++) {
      locks.lock(first, last).close();
    }
  }
}
