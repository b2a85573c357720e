package io.sandrift.server.iscsi.qos;

import io.sandrift.volume.catalog.Burst;
import java.util.List;

/**
 * Computes this server's share of one cluster-wide QoS limit of a volume, once per interval. All
 * rates are fractions of the limit. Does no I/O; not thread-safe.
 *
 * <p>Shares are max-min fair: a server that needs less than an equal share leaves the rest to the
 * others. They are based on the last interval's demand, so their sum can be too high or too low.
 * Each server therefore counts what all have used beyond the limit, and corrects the total by that.
 * A burst is an excess that is allowed.
 */
final class LimitShare {

  /** The excess that a busy volume settles at; being above 0, it lets a shortfall be made up. */
  private static final double TARGET_SECONDS = 0.25;

  /** An excess beyond this is forgiven. */
  private static final double MAX_EXCESS_SECONDS = 3;

  /** A correction slows the volume to this at most. */
  private static final double MIN_TOTAL = 0.5;

  /** How far each round moves the count towards the others', so that they don't drift apart. */
  private static final double PULL = 0.02;

  /** A server that uses this much of its part wants more. */
  private static final double NEARLY_ALL = 0.9;

  private final Burst burst;
  private final TokenBucket bucket;
  private double excess;

  /** The same count against the burst's rate. */
  private double peakExcess;

  private double used;
  private long roundNanos;
  private Demand demand = Demand.NONE;

  LimitShare(Burst burst, long now) {
    this.burst = burst;
    this.bucket = new TokenBucket(now);
    this.roundNanos = now;
  }

  TokenBucket bucket() {
    return bucket;
  }

  /** As of the last round. */
  Demand demand() {
    return demand;
  }

  /**
   * Adopts the excess count of a newly seen server, so that moving a session earns no new burst.
   */
  void adoptExcess(Demand other) {
    excess = Math.max(excess, other.excessSeconds());
  }

  /** Ends an interval, and sets the bucket's rate for the next. */
  void endInterval(List<Demand> others, long now) {
    double seconds = Math.max(1, now - roundNanos) / 1e9;
    double usedNow = bucket.used(now);
    double use = Math.max(0, usedNow - used) / seconds;
    used = usedNow;
    roundNanos = now;

    double all = use + others.stream().mapToDouble(Demand::use).sum();
    excess +=
        PULL
            * (others.stream().mapToDouble(Demand::excessSeconds).average().orElse(excess)
                - excess);
    excess = bounded(excess + (all - 1) * seconds, burst.creditSeconds() + MAX_EXCESS_SECONDS);
    peakExcess = bounded(peakExcess + (all / burst.factor() - 1) * seconds, MAX_EXCESS_SECONDS);
    demand = new Demand(use, use >= NEARLY_ALL * bucket.rate(), excess);
    // A server that is alone has no shortfall to make up.
    bucket.setRate(
        others.isEmpty() ? Math.min(burst.factor(), total()) : fairPart(total(), others), now);
  }

  /** What all servers may use together, so that the count is on target within about a second. */
  private double total() {
    double total = 1 + TARGET_SECONDS + burst.creditSeconds() - excess;
    if (burst.factor() > 1) {
      total = Math.min(total, burst.factor() * (1 + TARGET_SECONDS - peakExcess));
    }
    return Math.max(MIN_TOTAL, total);
  }

  /** This server's share if its demand is unlimited. */
  private static double fairPart(double total, List<Demand> others) {
    double left = total;
    int servers = others.size() + 1;
    for (double use :
        others.stream()
            .filter(other -> !other.wantsMore())
            .mapToDouble(Demand::use)
            .sorted()
            .toArray()) {
      if (use < left / servers) {
        left -= use;
        servers--;
      }
    }
    return left / servers;
  }

  private static double bounded(double value, double most) {
    return Math.min(most, Math.max(0, value));
  }
}
