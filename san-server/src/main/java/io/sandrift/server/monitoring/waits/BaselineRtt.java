package io.sandrift.server.monitoring.waits;

import io.sandrift.server.net.TcpState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks the baseline round-trip time to the hosts of each subnet: the lowest one seen, when
 * nothing is queued.
 *
 * <p>It is kept for each subnet because a connection that began on a congested link has never seen
 * its baseline, and would mistake queueing for distance. Confined to one thread.
 */
public final class BaselineRtt {

  static final Duration MEMORY = Duration.ofDays(1);
  private static final int MAX_SUBNETS = 4096;

  private record MinRtt(long micros, double seenAtSeconds) {}

  private final Map<String, MinRtt> subnets = new LinkedHashMap<>();
  private double nowSeconds;

  /** Begins the next window. */
  public void advance(double seconds) {
    nowSeconds += seconds;
  }

  /** Takes a connection's least round trip, and returns its subnet's, in seconds. */
  public double of(ConnectionCounts connection) {
    TcpState tcp = connection.tcp();
    if (tcp == null) {
      return 0;
    }
    String subnet = subnet(connection.address());
    MinRtt least = subnets.get(subnet);
    if (least == null
        || tcp.leastRoundTripMicros() <= least.micros()
        || nowSeconds - least.seenAtSeconds() > MEMORY.toSeconds()) {
      least = new MinRtt(tcp.leastRoundTripMicros(), nowSeconds);
      subnets.put(subnet, least);
      if (subnets.size() > MAX_SUBNETS) {
        subnets.remove(subnets.keySet().iterator().next());
      }
    }
    return least.micros() / 1e6;
  }

  /** The first 24 bits of an IPv4 address, or the first 64 of an IPv6 address in Java's form. */
  private static String subnet(String address) {
    boolean isV6 = address.indexOf(':') >= 0;
    int end = address.length();
    for (int dropped = 0; dropped < (isV6 ? 4 : 1); dropped++) {
      end = Math.max(0, address.lastIndexOf(isV6 ? ':' : '.', end - 1));
    }
    return address.substring(0, end);
  }
}
