package io.sandrift.deploy.simulation;

import java.util.Arrays;

/**
 * The results of simulating one distribution policy (the rule that assigns client sessions to
 * servers): how evenly the load was spread, how many sessions were moved, and how well the clients
 * were served. A server's pressure is its normalised load, where 0 is idle and 1 is saturated.
 *
 * @param policy its name
 * @param imbalance max / mean of the servers' pressures, each averaged over the last ten seconds,
 *     second by second; 0 while no server is up
 * @param mean the mean pressure, likewise
 * @param served how many clients were served, likewise
 * @param movesEach how many sessions were moved in each second
 * @param settled the median imbalance from a minute after the power is back until groups of
 *     servers, such as racks, fail
 * @param settledWorst the largest imbalance in that period
 * @param settledAfterSeconds how long after the power was back the imbalance fell to 1.2 and stayed
 *     there for 10 s; negative if it never did
 * @param end imbalance at the end, the median of the last minute
 * @param moves sessions that were moved
 * @param oscillations how many of the moved sessions came back to a server within two minutes of
 *     leaving it
 * @param logins logins that succeeded
 * @param loginsMax the most logins of one server, for each unit of its capacity, over the mean
 * @param late clients that were served only more than five seconds after a server had answered them
 * @param failed attempts that were refused by a full queue, or sent to a dead server
 * @param unserved clients without a server at the end
 * @param satisfaction what the clients got in the last minute
 * @param seconds how long the simulation took, in real seconds
 */
record Outcome(
    String policy,
    double[] imbalance,
    double[] mean,
    int[] served,
    int[] movesEach,
    double settled,
    double settledWorst,
    double settledAfterSeconds,
    double end,
    int moves,
    int oscillations,
    int logins,
    double loginsMax,
    int late,
    int failed,
    int unserved,
    ServedDemand satisfaction,
    double seconds) {

  /** Returns a copy with another name, such as a name that includes the parameters. */
  Outcome named(String name) {
    return new Outcome(
        name,
        imbalance,
        mean,
        served,
        movesEach,
        settled,
        settledWorst,
        settledAfterSeconds,
        end,
        moves,
        oscillations,
        logins,
        loginsMax,
        late,
        failed,
        unserved,
        satisfaction,
        seconds);
  }

  static double median(double[] values, int from, int to) {
    double[] range = Arrays.copyOfRange(values, Math.max(0, Math.min(from, to)), to);
    Arrays.sort(range);
    return range.length == 0 ? 0 : range[range.length / 2];
  }

  static double largest(double[] values, int from, int to) {
    double largest = 0;
    for (int i = Math.max(0, from); i < to; i++) {
      largest = Math.max(largest, values[i]);
    }
    return largest;
  }

  /**
   * Returns when the values fall to a limit, at or after {@code from}, and stay there for ten
   * seconds; -1 if never.
   */
  static int settles(double[] values, int from, int to, double limit) {
    int since = -1;
    for (int i = from; i < to; i++) {
      if (values[i] > limit || values[i] == 0) {
        since = -1;
      } else if (since < 0) {
        since = i;
      }
      if (since >= 0 && i - since >= 9) {
        return since - from;
      }
    }
    return -1;
  }
}
