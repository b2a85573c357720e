package io.sandrift.server.net.path;

import java.util.Map;
import java.util.Set;

/**
 * One server's report on the health of its network paths, which it shares through ZooKeeper.
 * Addresses are as {@link java.net.InetAddress#getHostAddress} writes them.
 *
 * @param hosts a few of its hosts (iSCSI clients), for all servers to ping
 * @param reached the hosts and portals to which its paths are healthy, also for pings with a new
 *     id, each with the size of the large pings that it answers, or 0
 * @param missed the hosts and portals to which its paths are faulty, although another server's are
 *     healthy
 * @param peers its faulty paths to other servers, by their ids
 * @param isAside whether it has stepped aside, that is, handed its work to the other servers
 */
record PathReport(
    Set<String> hosts,
    Map<String, Integer> reached,
    Map<String, PathFault> missed,
    Map<String, PathFault> peers,
    boolean isAside) {

  static final PathReport NONE = new PathReport(Set.of(), Map.of(), Map.of(), Map.of(), false);

  PathReport {
    hosts = Set.copyOf(hosts);
    reached = Map.copyOf(reached);
    missed = Map.copyOf(missed);
    peers = Map.copyOf(peers);
  }

  /** Whether that host or portal has ever answered this server. */
  boolean knows(String address) {
    return reached.containsKey(address) || missed.containsKey(address);
  }

  /** Whether several paths are faulty, and fewer are free of those faults. */
  boolean missesMost() {
    int leastBytes = missed.containsValue(PathFault.LARGE_FRAMES) ? 1 : 0;
    return missed.size()
        > Math.max(1, reached.values().stream().filter(bytes -> bytes >= leastBytes).count());
  }
}
