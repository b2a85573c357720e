package io.sandrift.deploy.simulation;

import io.sandrift.volume.catalog.ByteSize;
import java.util.List;
import java.util.Locale;

/**
 * What hosts have gained in a {@link LinkSimulation}, and what was moved for it. Throughput is a
 * share of {@link LinkScenario#limit}. Times count from when all servers began to admit hosts.
 *
 * @param before the throughput while the hosts were crowded
 * @param after that of the last 30 seconds
 * @param moves of sessions
 * @param handovers of primary roles, without those that came with a copy
 * @param lastChangeSeconds when a session, a primary role or a copy last moved
 * @param slowServers those that were ever found slow or impaired, although all are healthy
 * @param throughput of each second since the start
 */
record LinkOutcome(
    String policy,
    double before,
    double after,
    int moves,
    int handovers,
    long copiedBytes,
    long lastChangeSeconds,
    int slowServers,
    List<Double> throughput) {

  private static final int JUDGED_SECONDS = 30;

  static LinkOutcome of(
      String policy,
      List<Double> shares,
      int moves,
      int handovers,
      long copiedBytes,
      long changedAtSeconds,
      int slowServers) {
    int crowded = Math.min(shares.size(), LinkSimulation.CROWDED_SECONDS);
    return new LinkOutcome(
        policy,
        mean(shares.subList(crowded / 2, crowded)),
        mean(shares.subList(Math.max(0, shares.size() - JUDGED_SECONDS), shares.size())),
        moves,
        handovers,
        copiedBytes,
        Math.max(0, changedAtSeconds - crowded),
        slowServers,
        shares.stream().map(share -> Math.round(1000 * share) / 1000.0).toList());
  }

  private static double mean(List<Double> values) {
    return values.stream().mapToDouble(Double::doubleValue).average().orElse(0);
  }

  String[] row() {
    return new String[] {
      policy,
      String.format(Locale.ROOT, "%.2f", before),
      String.format(Locale.ROOT, "%.2f", after),
      Integer.toString(moves),
      Integer.toString(handovers),
      new ByteSize(copiedBytes).toString(),
      lastChangeSeconds + " s",
      Integer.toString(slowServers)
    };
  }
}
