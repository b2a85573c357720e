package io.sandrift.load.monitor;

import io.sandrift.load.sample.Sample;

/**
 * Measures this server's load for the {@link LoadMonitor}. Called only on the {@code load-monitor}
 * thread, once in each window.
 */
@FunctionalInterface
public interface Sampler {

  /** Returns the load since the last call. */
  Sample sample();
}
