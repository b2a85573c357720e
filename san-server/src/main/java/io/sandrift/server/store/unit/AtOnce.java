package io.sandrift.server.store.unit;

/**
 * Checks that I/O which an event loop attempts at once looks nothing up in a way that could wait
 * for the index. Such a lookup is nearly always answered from memory, so it would otherwise go
 * unnoticed until a slow disk stalls a loop. It does nothing unless assertions are enabled.
 */
final class AtOnce {

  private static final boolean IS_CHECKED = AtOnce.class.desiredAssertionStatus();
  private static final ThreadLocal<Boolean> IS_AT_ONCE = ThreadLocal.withInitial(() -> false);

  private AtOnce() {}

  /** From now until {@link #end}, this thread must not wait. */
  static void begin() {
    if (IS_CHECKED) {
      IS_AT_ONCE.set(true);
    }
  }

  static void end() {
    if (IS_CHECKED) {
      IS_AT_ONCE.set(false);
    }
  }

  static void assertMayWait(long unit) {
    assert !IS_AT_ONCE.get()
        : "unit " + unit + " is looked up where nothing may wait for the index";
  }
}
