package io.sandrift.deploy.simulation;

import java.util.Arrays;

/**
 * Measures how well the clients were served in the last minute of a simulation. Clients have
 * different demands, so each is rated by the share of its own demand that was served.
 *
 * @param throughput what all clients got, as a share of what they wanted
 * @param slowestTwentieth the mean share of the worst served 5 %, divided by the median share
 */
record ServedDemand(double throughput, double slowestTwentieth) {

  /** Takes each client's total demand, and how much of it was served. */
  static ServedDemand of(double[] wanted, double[] got) {
    double[] shares = new double[wanted.length];
    Arrays.setAll(shares, client -> wanted[client] <= 0 ? 1 : got[client] / wanted[client]);
    Arrays.sort(shares);
    double slowest =
        Arrays.stream(shares, 0, Math.max(1, shares.length / 20)).average().orElseThrow();
    double median = shares[shares.length / 2];
    double all = Arrays.stream(wanted).sum();
    return new ServedDemand(
        all <= 0 ? 1 : Arrays.stream(got).sum() / all, median <= 0 ? 0 : slowest / median);
  }
}
