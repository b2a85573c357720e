package io.sandrift.server.replication.protocol;

/** Runs a callback when all steps have ended. A step may end synchronously. */
final class Countdown {
  private final Runnable then;
  private int left = 1;

  Countdown(Runnable then) {
    this.then = then;
  }

  /** Adds a step. Returns what to run at its end. */
  Runnable add() {
    left++;
    return this::endOne;
  }

  /** All steps have been added. */
  void start() {
    endOne();
  }

  private void endOne() {
    if (--left == 0) {
      then.run();
    }
  }
}
