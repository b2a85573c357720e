package io.sandrift.load.view;

import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.sample.Sample;
import org.jspecify.annotations.Nullable;

/**
 * One server's load at one moment in the recent history of the cluster's load ({@link LoadTrend}).
 *
 * @param pressure the normalised load, with its part for each resource
 * @param operationsPerSecond completed reads and writes
 * @param bytesPerSecond to and from clients
 */
public record ServerPoint(Pressure pressure, double operationsPerSecond, double bytesPerSecond) {

  static ServerPoint of(ServerLoad load) {
    @Nullable Sample sample = load.sample();
    return sample == null
        ? new ServerPoint(load.pressure(), 0, 0)
        : new ServerPoint(load.pressure(), sample.operationsPerSecond(), sample.bytesPerSecond());
  }
}
