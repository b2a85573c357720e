package io.sandrift.server.iscsi.session;

/**
 * Estimates a session's round-trip time to its host from the ExpStatSN that each command carries.
 * That needs no ping, which some initiators can't handle.
 *
 * <p>One response at a time is tracked. A command that doesn't acknowledge it left the host before
 * the response arrived there. So the response's age at the last such command is a lower bound of
 * the round trip, and includes no time in which the host had nothing to send.
 *
 * <p>Written by the session's event loop; any thread may read the totals.
 */
public final class RoundTripEstimator {

  /**
   * The minimum time between tracked responses, which keeps the cost per command to a comparison.
   */
  private static final long PAUSE_NANOS = 5_000_000;

  private boolean isFollowing;
  private int statSn;
  private long sentNanos;
  private long ageNanos;
  private volatile Totals totals = new Totals(0, 0);

  /** The number of tracked responses, and the sum of their round trips. */
  public record Totals(long count, long nanos) {}

  RoundTripEstimator(long nowNanos) {
    this.sentNanos = nowNanos - PAUSE_NANOS;
  }

  public Totals totals() {
    return totals;
  }

  void answered(int answerStatSn, long nowNanos) {
    if (!isFollowing && nowNanos - sentNanos >= PAUSE_NANOS) {
      isFollowing = true;
      statSn = answerStatSn;
      sentNanos = nowNanos;
      ageNanos = 0;
    }
  }

  void commanded(int expStatSn, long nowNanos) {
    if (!isFollowing) {
      return;
    }
    if (expStatSn - statSn > 0) {
      isFollowing = false;
      Totals before = totals;
      totals = new Totals(before.count() + 1, before.nanos() + ageNanos);
    } else {
      ageNanos = Math.max(0, nowNanos - sentNanos);
    }
  }
}
