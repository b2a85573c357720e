package io.sandrift.load.gossip;

import io.sandrift.load.sample.SampleJson;
import java.time.Duration;

/**
 * How often servers publish their load samples, and how large a sample may be, for a given number
 * of servers. Each of N load monitors receives N samples per period, so the period grows and the
 * size shrinks with N to bound the traffic.
 *
 * @param heartbeat the longest time between two samples
 * @param shortest the shortest time between two samples, and between two reads of other servers'
 *     samples
 * @param maxBytes the maximum size of one sample
 */
public record GossipPace(Duration heartbeat, Duration shortest, int maxBytes) {

  /** How many heartbeats may be missed before a server is suspect. */
  private static final int MAX_MISSED_HEARTBEATS = 4;

  /** Minimum timeout, so that a slow machine isn't suspected of being dead. */
  private static final Duration MIN_SUSPECT_TIMEOUT = Duration.ofSeconds(5);

  /** Maximum samples a monitor receives per second, including heartbeats. */
  private static final int MAX_SAMPLES_PER_SECOND = 100;

  private static final int MAX_BYTES_PER_PERIOD = 192 << 10;
  private static final int MIN_BYTES = 1024;
  private static final long HEARTBEAT_MILLIS = 2_000;
  private static final long SHORTEST_MILLIS = 500;

  /** Returns the pace for a number of monitors, including this one. */
  public static GossipPace forMonitors(int monitors) {
    int n = Math.max(1, monitors);
    long round = n * 1000L / MAX_SAMPLES_PER_SECOND;
    return new GossipPace(
        Duration.ofMillis(Math.max(HEARTBEAT_MILLIS, 2 * round)),
        Duration.ofMillis(Math.max(SHORTEST_MILLIS, round)),
        Math.min(SampleJson.MAX_BYTES, Math.max(MIN_BYTES, MAX_BYTES_PER_PERIOD / n)));
  }

  /** Returns the pace for a monitor without peers, which needs hardly any heartbeats. */
  public GossipPace withoutPeers() {
    return new GossipPace(Duration.ofMinutes(1), shortest, maxBytes);
  }

  /** How long a server may be silent before it is suspect. */
  public Duration suspectTimeout() {
    Duration missed = Duration.ofMillis(heartbeat.toMillis() * MAX_MISSED_HEARTBEATS);
    return missed.compareTo(MIN_SUSPECT_TIMEOUT) < 0 ? MIN_SUSPECT_TIMEOUT : missed;
  }
}
