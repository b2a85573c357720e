package io.sandrift.server.node;

/**
 * The rate to which each connection of a {@link SimulatedLink} is limited, so that together they
 * send at the link's speed. A connection that wants less leaves the rest to the others. The rate
 * falls while they send too much, and rises while they send too little. Does no I/O.
 */
final class FairShare {

  /** The rate changes by a factor of e for the bytes that the link carries in this time. */
  private static final double REACTION_SECONDS = 0.5;

  private final double speed;
  private double rate;

  /**
   * @param speed the link's, in bytes per second
   */
  FairShare(double speed) {
    this.speed = speed;
    // Starting at the full speed would let a crowded link send a long burst.
    this.rate = speed / 8;
  }

  double bytesPerSecond() {
    return rate;
  }

  /** Takes in what this many connections have sent in the time since the last call. */
  void adjust(long sentBytes, double seconds, int connections) {
    double excessSeconds = sentBytes / speed - seconds;
    double wanted = rate * Math.exp(-excessSeconds / REACTION_SECONDS);
    rate = Math.max(speed / Math.max(1, connections), Math.min(speed, wanted));
  }
}
