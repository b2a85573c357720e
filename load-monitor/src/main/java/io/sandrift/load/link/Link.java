package io.sandrift.load.link;

/**
 * The network link over which a server reaches the other servers.
 *
 * @param traffic all that it carries, whichever program causes it
 * @param speed in bytes per second, as set or as the interface reports it; 0 if unknown. A virtual
 *     interface may report far more than it carries
 * @param isSpeedSet whether an administrator has set the speed
 * @param carriesHosts whether the hosts use this link too
 * @param isFull whether it carries all that it can. That is load; a link that is slow isn't full
 */
public record Link(
    Traffic traffic, double speed, boolean isSpeedSet, boolean carriesHosts, boolean isFull) {

  /** From this share of its speed on, what a move does to a link is worth calculating. */
  private static final double BUSY = 0.25;

  /** The share of its speed that is in use, 0 to 1; 0 if the speed is unknown. */
  public double share() {
    return speed <= 0 ? 0 : Math.min(1, traffic.busier() / speed);
  }

  /** Whether it is full, or well on the way. */
  public boolean isBusy() {
    return isFull || share() >= BUSY;
  }

  /** Whether it is full at the speed that its administrator expects, and so surely isn't slow. */
  public boolean isFullAsExpected() {
    return isFull && isSpeedSet;
  }

  public Link withFull(boolean full) {
    return new Link(traffic, speed, isSpeedSet, carriesHosts, full);
  }
}
