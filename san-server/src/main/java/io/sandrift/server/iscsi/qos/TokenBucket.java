package io.sandrift.server.iscsi.qos;

/**
 * A token bucket that throttles a volume's commands to a QoS limit, in the order of their arrival.
 * One token stands for the I/O that the limit allows in one second. Does no I/O; not thread-safe.
 *
 * <p>A command may start once the bucket has supplied the tokens for all commands before it, so the
 * first command after a pause never waits. A command's position in the queue is a count of tokens,
 * not a time, and so stays correct when the rate changes.
 */
final class TokenBucket {

  /** Unused tokens are kept this long, so that a late timer costs no throughput. */
  private static final double SLACK_SECONDS = 0.1;

  private double rate = 1;
  private double supplied;
  private double taken;
  private double refunded;
  private long filledNanos;

  TokenBucket(long now) {
    filledNanos = now;
  }

  /** Tokens a second: this server's part of the limit. */
  double rate() {
    return rate;
  }

  void setRate(double newRate, long now) {
    fill(now);
    rate = newRate;
  }

  /** Returns the place in line. */
  double take(double tokens, long now) {
    fill(now);
    double place = taken;
    taken += tokens;
    return place;
  }

  void refund(double tokens) {
    supplied += tokens;
    refunded += tokens;
  }

  /** 0 or less if it is that place's turn. */
  double secondsUntil(double place, long now) {
    fill(now);
    return (place - supplied) / rate;
  }

  /** All tokens that were used so far. A large command uses them while it is being paid for. */
  double used(long now) {
    fill(now);
    return Math.min(taken, supplied) - refunded;
  }

  private void fill(long now) {
    supplied = Math.min(taken + rate * SLACK_SECONDS, supplied + rate * (now - filledNanos) / 1e9);
    filledNanos = now;
  }
}
