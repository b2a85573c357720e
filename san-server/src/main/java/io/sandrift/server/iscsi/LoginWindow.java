package io.sandrift.server.iscsi;

import java.time.Duration;

/**
 * An adaptive limit on the number of logins that a server processes concurrently. Like TCP's
 * congestion window, it grows while logins finish quickly and shrinks while they are slow, so that
 * many servers share one ZooKeeper without overloading it. Does no I/O; for one thread at a time.
 */
public final class LoginWindow {
  static final int MIN_SIZE = 32;
  static final int MAX_SIZE = 256;

  /** Longer than a login waits for a silent server, which is no sign of overload. */
  private static final Duration QUICK = Duration.ofMillis(1250);

  /** Half of the time that ZooKeeper has for a login. */
  private static final Duration SLOW = Duration.ofMillis(2500);

  private int size = MIN_SIZE;
  private int taken;

  /** Takes a slot, if one is free. */
  public boolean take() {
    if (taken >= size) {
      return false;
    }
    taken++;
    return true;
  }

  /**
   * Releases a slot. After the last one the window is small again: the next storm may be the whole
   * cluster's.
   */
  public void giveBack() {
    if (--taken == 0) {
      size = MIN_SIZE;
    }
  }

  /** Learns how long the opening of a nexus took. */
  public void observe(Duration time) {
    if (time.compareTo(QUICK) < 0 && taken >= size) {
      size = Math.min(MAX_SIZE, size + 1);
    } else if (time.compareTo(SLOW) > 0) {
      size = Math.max(MIN_SIZE, size - 1);
    }
  }
}
