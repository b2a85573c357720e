package io.sandrift.server.iscsi.session;

import java.time.Duration;

/**
 * The queue depth limits and keepalive timeouts of one session.
 *
 * @param commands how many commands may be in flight at once, 1 to 65535
 * @param immediateCommands how many more when they are immediate, which the command window doesn't
 *     hold back
 * @param nopInterval idle time before a NOP-In is sent
 * @param nopTimeout time allowed for the answer
 */
public record SessionLimits(
    int commands, int immediateCommands, Duration nopInterval, Duration nopTimeout) {

  /**
   * Heap for each slot in a command window. A command takes about 400 bytes, and earlier sessions
   * keep their larger windows.
   */
  private static final int HEAP_BYTES_PER_COMMAND = 8192;

  public SessionLimits {
    if (commands < 1 || commands > 65535 || immediateCommands < 1) {
      throw new IllegalArgumentException(
          "a session's limits are positive, and at most 65535 commands");
    }
  }

  /**
   * The limits for a new session. With thousands of sessions its window is smaller, so that full
   * queues fit the heap.
   */
  public SessionLimits beside(int sessions, long heapBytes) {
    long share = Math.max(1, heapBytes / HEAP_BYTES_PER_COMMAND / (sessions + 1));
    return share >= commands
        ? this
        : new SessionLimits(
            (int) share, (int) Math.min(share, immediateCommands), nopInterval, nopTimeout);
  }
}
