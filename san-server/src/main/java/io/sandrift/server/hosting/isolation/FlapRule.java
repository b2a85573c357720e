package io.sandrift.server.hosting.isolation;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Behind a link that keeps going down, copies that have left their sets stay out: each return would
 * stop the hosts once more. Time is counted in rounds, as in {@link Isolation}. Pure; for one
 * thread.
 */
final class FlapRule {
  /** The copies then catch up, since the data lack a copy meanwhile. */
  static final long LONGEST_STAY_OUT = Duration.ofMinutes(2).dividedBy(Isolation.ROUND);

  private static final int RECONNECTING_ROUNDS = 25;
  private static final int REREADING_ROUNDS = 5;

  private long roundsWithZooKeeper = REREADING_ROUNDS;
  private long roundsWithoutZooKeeper;
  private long roundsOut;

  /**
   * Ends a round, and returns whether this server's copies stay out.
   *
   * @param isPair both of a pair see the link flap, and both may lose ZooKeeper
   * @param isBehind see {@link Isolation#isBehind}
   * @param isSpare see {@link Isolation#isSpare}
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
   * this server serves on, since nobody could take over.
   */
  private boolean mayMapsBeOld() {
    return roundsWithZooKeeper <= REREADING_ROUNDS && roundsWithoutZooKeeper <= RECONNECTING_ROUNDS;
  }
}
