package io.sandrift.server.store.file;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps a file's raw descriptors open while system calls use them. Linux gives a closed
 * descriptor's number to the next file that is opened, so a late call could otherwise punch a hole
 * into another disk's file. Safe for all threads; closing never waits for a call that hangs.
 */
final class Descriptors {

  private static final int CLOSED = Integer.MIN_VALUE;

  /** The number of calls in progress, and the bit {@link #CLOSED}. */
  private final AtomicInteger state = new AtomicInteger();

  private final Runnable closer;

  /**
   * @param closer closes the descriptors; runs once, after the last call has ended
   */
  Descriptors(Runnable closer) {
    this.closer = closer;
  }

  /** Returns false if the file is closed. Otherwise {@link #endCall} must follow. */
  boolean beginCall() {
    return state.getAndUpdate(calls -> calls < 0 ? calls : calls + 1) >= 0;
  }

  void endCall() {
    if (state.decrementAndGet() == CLOSED) {
      closer.run();
    }
  }

  void close() {
    if (state.getAndUpdate(calls -> calls | CLOSED) == 0) {
      closer.run();
    }
  }
}
