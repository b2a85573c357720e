package io.sandrift.deploy.simulation;

import io.sandrift.volume.catalog.Locality;
import java.time.Duration;
import java.util.List;

/**
 * A cluster in which each server has one link, for its hosts and the other servers. Each host has a
 * volume of its own. All hosts begin at a third of the servers.
 *
 * @param readShares the share of a host's bytes that it reads; the hosts take these in turn
 * @param volumeBytes the data in each volume
 * @param megabits the speed of a link in each direction; the servers take these in turn
 * @param isSpeedKnown whether the servers are told that speed
 * @param queueDepth the commands that each host keeps in flight
 * @param demand the hosts' fixed rate, as a share of what the links allow; infinite if each host
 *     works as fast as it can
 * @param noise by what share a host's work and the servers' measurements vary
 */
record LinkScenario(
    long seed,
    int servers,
    int hosts,
    int copies,
    Locality locality,
    List<Double> readShares,
    long volumeBytes,
    List<Double> megabits,
    boolean isSpeedKnown,
    int queueDepth,
    double demand,
    double noise,
    Duration gossipDelay,
    double gossipLoss) {

  LinkScenario {
    readShares = List.copyOf(readShares);
    megabits = List.copyOf(megabits);
    Scenario.within("servers", servers, 2, 1000);
    Scenario.within("clients", hosts, 1, 10_000);
    Scenario.within("copies", copies, 1, Math.min(3, servers));
    Scenario.within("queue depth", queueDepth, 1, 1024);
    Scenario.within("utilisation", demand, 0.01, Double.POSITIVE_INFINITY);
    readShares.forEach(share -> Scenario.within("the share of reads", share, 0, 1));
    megabits.forEach(speed -> Scenario.within("a link's speed", speed, 1, 1_000_000));
    if (readShares.isEmpty() || megabits.isEmpty()) {
      throw new IllegalArgumentException("--reads and --link-speeds need one number or more");
    }
  }

  /** The first servers, at which the hosts begin. */
  int crowdedServers() {
    return Math.max(1, servers / 3);
  }

  double bytesPerSecond(int server) {
    return megabits.get(server % megabits.size()) * 1e6 / 8;
  }

  double readShare(int host) {
    return readShares.get(host % readShares.size());
  }

  /**
   * The bytes per second that the links allow hosts who read this share, if each session is at its
   * primaries, and all links are equally full. Each copy's server receives a write, which the
   * primary sends to the others. A read is sent once.
   */
  double limit(double readShare) {
    double all = 0;
    for (int server = 0; server < servers; server++) {
      all += bytesPerSecond(server);
    }
    double written = 1 - readShare;
    return all / Math.max(written * copies, readShare + written * (copies - 1));
  }
}
