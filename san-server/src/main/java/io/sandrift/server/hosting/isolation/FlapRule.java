package io.sandrift.server.hosting.isolation;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Decides whether this server's out-of-sync replicas should stay out of the in-sync sets because
 * its network link is flapping. If they rejoined, the next outage would stall the hosts again.
 *
 * <p>Time is counted in probe rounds, as in {@link IsolationRule}. Does no I/O; for one thread.
 *
 * <p>The replicas return at once if another copy of their partitions is missing, or if min-in-sync
 * needs them.
 */
final class FlapRule {
  /**
   * After this many rounds the replicas resync anyway, since redundancy is reduced while they stay
   * out.
   */
  static final long LONGEST_STAY_OUT = Duration.ofMinutes(2).dividedBy(IsolationRule.ROUND);

  private static final int RECONNECTING_ROUNDS = 25;
  private static final int REREADING_ROUNDS = 5;

  private long roundsWithZooKeeper = REREADING_ROUNDS;
  private long roundsWithoutZooKeeper;
  private long roundsOut;

  /**
   * Ends a round, and returns whether this server's copies stay out.
   *
   * @param isPair whether the cluster has two servers; both then see the link flap, and both may
   *     lose ZooKeeper
   * @param isBehind see {@link IsolationRule#isBehind}
   * @param isSpare see {@link IsolationRule#isSpare}
   */
  boolean staysOut(
      boolean flaps,
      boolean hasZooKeeper,
      boolean isPair,
      BooleanSupplier isBehind,
      BooleanSupplier isSpare) {
    roundsWithZooKeeper = hasZooKeeper ? roundsWithZooKeeper + 1 : 0;
    roundsWithoutZooKeeper = hasZooKeeper ? 0 : roundsWithoutZooKeeper + 1;
    boolean isOut = flaps && ((mayMapsBeOld() && !isPair) || isBehind.getAsBoolean());
    roundsOut = isOut ? roundsOut + 1 : 0;
    return isOut && roundsOut <= LONGEST_STAY_OUT && isSpare.getAsBoolean();
  }

  /**
   * After a flap, the other servers are back seconds before ZooKeeper is. During a longer outage
   * this server keeps serving, since nobody could take over.
   */
  private boolean mayMapsBeOld() {
    return roundsWithZooKeeper <= REREADING_ROUNDS && roundsWithoutZooKeeper <= RECONNECTING_ROUNDS;
  }
}
