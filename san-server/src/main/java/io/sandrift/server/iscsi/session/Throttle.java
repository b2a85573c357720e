package io.sandrift.server.iscsi.session;

/**
 * A rate limiter that decides when one session's reads and writes may start. Called on the
 * session's event loop.
 */
public interface Throttle {

  /**
   * Asks whether the session's oldest waiting command may start. The first call charges the
   * command. Calls are repeated for the same command until one returns 0, or until {@link #cancel}.
   *
   * @return 0 if it may start; else after how many nanoseconds to ask again
   */
  long delayNanos(long bytes);

  /** Refunds the command that waits for its turn, if there is one. */
  void cancel();

  /** How many commands of this size may wait, so that none waits long; at least 1. */
  int maxWaiting(long bytes);
}
