package io.sandrift.server.iscsi;

import java.time.Duration;

/**
 * How many logins a server works on at a time. Like TCP's congestion window, it grows while they
 * end quickly and shrinks while they are slow, so that many servers share one ZooKeeper without
 * overloading it. Pure; for one thread at a time.
 */
public final class LoginWindow {
  static final int LEAST = 32;
  static final int MOST = 256;

  /** Longer than a login waits for a silent server, which is no sign of overload. */
  private static final Duration QUICK = Duration.ofMillis(1250);

  /** Half of the time that ZooKeeper has for a login. */
  private static final Duration SLOW = Duration.ofMillis(2500);

  private int size = LEAST;
  private int taken;

  /** Takes a turn, if one is free. */
  public boolean take() {
    if (taken >= size) {
      return false;
    }
    taken++;
    return true;
  }

  /**
   * Ends a turn. After the last one the window is small again: the next storm may be the whole
   * cluster's.
   */
  public void giveBack() {
    if (--taken == 0) {
      size = LEAST;
    }
  }

  /** Learns how long the opening of a nexus took. */
  public void observe(Duration time) {
    if (time.compareTo(QUICK) < 0 && taken >= size) {
      size = Math.min(MOST, size + 1);
    } else if (time.compareTo(SLOW) > 0) {
      size = Math.max(LEAST, size - 1);
    }
  }
}
