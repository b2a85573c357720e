package io.sandrift.deploy.simulation;

import io.sandrift.volume.balance.BalanceMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * The result of simulating how well hosts are served after some disks have slowed to a tenth of
 * their speed. Each result is for one mode of the planner, which moves reads and data off slow
 * disks as far as its mode allows.
 *
 * @param got the share of their demand that hosts get
 * @param slowest that share for the worst served twentieth, divided by the median
 * @param namedDisks those that the planner has found slow
 */
record SlowDiskOutcome(
    BalanceMode mode, double got, double slowest, int slowDisks, int namedDisks, int moves) {

  private static final int DISKS_OF_A_SERVER = 2;
  private static final int DISKS_OF_A_VOLUME = 6;
  private static final long PARTITION_BYTES = 1L << 30;

  /** Simulates one volume and host for each server. */
  static SlowDiskOutcome of(
      BalanceMode mode,
      int servers,
      double slowShare,
      double utilisation,
      Duration time,
      long seed) {
    if (servers < 3 || !(slowShare >= 0 && slowShare <= 1)) {
      throw new IllegalArgumentException(
          "--slow-disks needs a share from 0 to 1, and 3 servers or more");
    }
    SimulatedDisks cluster = new SimulatedDisks(mode, seed);
    cluster.addServers(servers, DISKS_OF_A_SERVER);
    for (int i = 0; i < servers; i++) {
      cluster.addVolume(
          SimulatedDisks.iopsOf(utilisation * DISKS_OF_A_SERVER),
          PARTITION_BYTES,
          i * DISKS_OF_A_SERVER,
          DISKS_OF_A_VOLUME);
    }
    List<SimulatedDisks.Disk> drawn = new ArrayList<>(cluster.disks);
    Collections.shuffle(drawn, new Random(seed));
    int slow = (int) Math.ceil(slowShare * drawn.size());
    drawn.subList(0, slow).forEach(disk -> disk.speed /= 10);
    cluster.run((double) time.toSeconds());
    double[] shares =
        cluster.volumes.stream().mapToDouble(SimulatedDisks.Volume::share).sorted().toArray();
    double worst =
        Arrays.stream(shares, 0, Math.max(1, shares.length / 20)).average().orElseThrow();
    return new SlowDiskOutcome(
        mode,
        Arrays.stream(shares).average().orElseThrow(),
        worst / shares[shares.length / 2],
        slow,
        cluster.state().slow().size(),
        cluster.shifts);
  }

  String[] row() {
    return String.format(
            Locale.ROOT, "%s %.2f %.2f %d %d %d", mode, got, slowest, slowDisks, namedDisks, moves)
        .split(" ");
  }
}
