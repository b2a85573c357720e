package io.sandrift.load.pressure;

import io.sandrift.load.link.Link;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Sample;

/**
 * Decides whether a server's link is full. A link that carries most of its speed is. But virtual
 * machines report no speed, or a wrong one. So a link whose speed nobody has set is also full if
 * commands wait for it, and it isn't slower than the other servers' links. Confined to one thread.
 */
final class FullLinkDetector {

  /** A link is full from this share of its speed on, until it falls under the second. */
  private static final double FULL = 0.85;

  private static final double STILL_FULL = 0.75;

  private final PressureFormula formula;
  private boolean wasFull;

  FullLinkDetector(PressureFormula formula) {
    this.formula = formula;
  }

  /** Whether the link carries what its administrator expects, so that waits for it are no fault. */
  boolean carriesItsSetSpeed(Link link) {
    return link.isSpeedSet() && carriesItsSpeed(link);
  }

  /**
   * @param seemsSlow whether the link does worse than those of the other servers
   */
  boolean isFull(Sample sample, Link link, boolean seemsSlow) {
    wasFull =
        !seemsSlow && (carriesItsSpeed(link) || (!link.isSpeedSet() && isWaitedFor(sample, link)));
    return wasFull;
  }

  private boolean carriesItsSpeed(Link link) {
    return link.share() >= (wasFull ? STILL_FULL : FULL);
  }

  /** A ping is also late if it waits for a processor, or behind requests for a disk. */
  private boolean isWaitedFor(Sample sample, Link link) {
    double forLink =
        Math.max(
            formula.measured(sample, Bottleneck.PEERS),
            link.carriesHosts() ? formula.measured(sample, Bottleneck.LINK) : 0);
    double forOthers =
        Math.max(
            formula.measured(sample, Bottleneck.PROCESSOR),
            formula.measured(sample, Bottleneck.DISK));
    return forLink >= 1 && forLink > 2 * forOthers;
  }
}
