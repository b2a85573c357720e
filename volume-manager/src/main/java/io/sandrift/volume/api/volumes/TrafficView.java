package io.sandrift.volume.api.volumes;

/**
 * A volume's current I/O, over all servers.
 *
 * @param limitedShare the fraction of the latency that is spent waiting for a limit
 */
public record TrafficView(long iops, long bytesPerSecond, long latencyMicros, double limitedShare) {
  public static final TrafficView NONE = new TrafficView(0, 0, 0, 0);
}
