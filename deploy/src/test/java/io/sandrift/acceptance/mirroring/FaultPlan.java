package io.sandrift.acceptance.mirroring;

import io.sandrift.acceptance.CacheModes;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * What a seed decides before the sites start. The first four seeds cover each choice.
 *
 * @param isEastLarge whether the mirrors begin at the large site; the other has a single server
 * @param servers of the large site
 * @param replicas of its volumes
 * @param clockAhead how far the single server's clock is ahead
 * @param isStarved whether all servers have a small processor quota
 */
record FaultPlan(
    boolean isEastLarge,
    int servers,
    int replicas,
    String cacheMode,
    Duration clockAhead,
    boolean isStarved) {

  static FaultPlan draw(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return new FaultPlan(
        (seed + seed / 4) % 2 == 0,
        seed % 5 == 2 ? 3 : 2,
        seed % 3 == 1 ? 1 : 2,
        CacheModes.inTurn((seed + 1) / 2 + seed / 8),
        Duration.ofSeconds(seed % 3 == 2 ? 0 : random.nextInt(60, 100_000)),
        seed % 4 == 3);
  }
}
