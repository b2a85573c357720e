package io.sandrift.server.monitoring.metrics;

/**
 * The administrator's settings for the baselines against which a server's load is measured: the
 * queue depth at which it saturates, its unloaded latency, and its network speed. {@link
 * ServerSampler} determines those that aren't set at run time.
 *
 * @param knee commands in flight from which latency climbs; 0: learned
 * @param unloadedP99Micros 99th percentile under light load; 0: learned
 * @param networkBitsPerSecond the network's speed; 0: as the system reports it
 */
public record SamplerOptions(double knee, double unloadedP99Micros, long networkBitsPerSecond) {

  public static final SamplerOptions LEARN = new SamplerOptions(0, 0, 0);
}
