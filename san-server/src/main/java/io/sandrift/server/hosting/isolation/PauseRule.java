package io.sandrift.server.hosting.isolation;

import java.time.Duration;

/**
 * Decides whether this server's process pauses so often (as from swapping or garbage collection)
 * that its replicas should stay out of the in-sync sets. Each pause of an in-sync server stalls the
 * hosts until the others have dropped it, so letting it rejoin at once would stall them again and
 * again.
 *
 * <p>The rule only keeps replicas from rejoining, and never drops one. It does nothing while
 * another server pauses too, since the hosts would gain nothing. Does no I/O; for one thread at a
 * time.
 */
final class PauseRule {
  /** A shorter pause doesn't let a lease expire. */
  static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /** Two pauses within this time make a server unstable, and this time without any ends that. */
  static final Duration STABLE_AFTER = Duration.ofSeconds(30);

  /**
   * The time for rebuilds to begin elsewhere. Replicas that couldn't be rebuilt elsewhere then get
   * the same time to resync, so that no data stay unreplicated forever.
   */
  static final Duration GRACE = Duration.ofMinutes(2);

  /** The limit if rebuilds begin much later, or never. */
  private static final Duration MAX_STAY_OUT = Duration.ofMinutes(20);

  private final long maxStayOut;
  private long pausedTotal = -1;
  private long lastPauseAt;
  private long unstableSince;
  private int pauses;
  private boolean haveOthersPaused;
  private long othersPausedAt;

  /**
   * @param rebuildAfter how long the cluster waits for a copy before it rebuilds that elsewhere
   */
  PauseRule(Duration rebuildAfter) {
    this.maxStayOut = Math.min(rebuildAfter.plus(GRACE).toNanos(), MAX_STAY_OUT.toNanos());
  }

  /**
   * Whether this server's copies stay out. Call this at least every few seconds.
   *
   * @param paused the total time for which this process has been paused so far
   * @param isStarved whether it gets so little processor time that this explains its pauses
   */
  boolean staysOut(long now, long paused, boolean isStarved) {
    if (now - lastPauseAt > STABLE_AFTER.toNanos()) {
      pauses = 0;
    }
    if (pausedTotal >= 0 && paused - pausedTotal >= MIN_PAUSE.toNanos() && !isStarved) {
      lastPauseAt = now;
      unstableSince = ++pauses == 2 ? now : unstableSince;
    }
    pausedTotal = paused;
    haveOthersPaused &= now - othersPausedAt <= STABLE_AFTER.toNanos();
    return isUnstable()
        && !haveOthersPaused
        && (now - unstableSince) % (maxStayOut + GRACE.toNanos()) < maxStayOut;
  }

  /** Whether this server kept pausing at the last call of {@link #staysOut}. */
  boolean isUnstable() {
    return pauses >= 2;
  }

  /** Another server has reported that it is unstable. */
  void anotherIsUnstable(long now) {
    haveOthersPaused = true;
    othersPausedAt = now;
  }
}
