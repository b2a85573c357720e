package io.sandrift.volume.api.volumes;

/**
 * A volume's current I/O, over all servers.
 *
 * @param iops commands answered in a second, at all servers
 * @param latencyMicros a command's mean time at its server, with its wait for the limit
 * @param limitedShare the fraction of the latency that is spent waiting for a limit
 */
public record TrafficView(long iops, long bytesPerSecond, long latencyMicros, double limitedShare) {
  public static final TrafficView NONE = new TrafficView(0, 0, 0, 0);
}
