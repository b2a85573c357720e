package io.sandrift.server.monitoring.metrics;

/**
 * The administrator's overrides for values that {@link ServerSampler} otherwise determines at run
 * time.
 *
 * @param knee commands in flight from which latency climbs; 0: learned
 * @param unloadedP99Micros 99th percentile under light load; 0: learned
 * @param networkBitsPerSecond the network's speed; 0: as the system reports it
 */
public record SamplerOptions(double knee, double unloadedP99Micros, long networkBitsPerSecond) {

  public static final SamplerOptions LEARN = new SamplerOptions(0, 0, 0);
}
