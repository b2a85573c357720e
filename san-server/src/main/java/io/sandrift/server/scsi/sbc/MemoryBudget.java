package io.sandrift.server.scsi.sbc;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A memory budget that many commands share. Together they can't take more than was allotted,
 * however many initiators send them. Any thread may call.
 */
final class MemoryBudget {

  private final AtomicLong leftBytes;

  MemoryBudget(long bytes) {
    this.leftBytes = new AtomicLong(bytes);
  }

  /** Reserves {@code bytes}, which the caller must return; false if too few are left. */
  boolean take(long bytes) {
    if (leftBytes.addAndGet(-bytes) >= 0) {
      return true;
    }
    leftBytes.addAndGet(bytes);
    return false;
  }

  /** Returns reserved bytes to the budget. */
  void giveBack(long bytes) {
    leftBytes.addAndGet(bytes);
  }
}
