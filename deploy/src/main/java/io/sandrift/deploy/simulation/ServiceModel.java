package io.sandrift.deploy.simulation;

import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Waits;
import org.jspecify.annotations.Nullable;

/**
 * Models how a simulated server performs under a given demand for one second. A degraded server has
 * a quarter of its capacity, or fails most commands. Either way it completes little work, and so
 * has few commands in flight.
 *
 * @param fault null for a healthy server
 * @param answered the share of the demand that gets an answer
 * @param failed the share of the answers that are errors
 * @param waitMillis how long a command waits because of the fault
 */
record ServiceModel(@Nullable Bottleneck fault, double answered, double failed, double waitMillis) {

  private static final double SICK_CAPACITY = 0.25;
  private static final double FAILING = 0.9;

  /** The time of one command at the bottleneck. */
  private static final double COMMAND_MILLIS = 0.5;

  /** The wait when the demand equals the capacity. Hosts' queue depths keep it finite. */
  private static final double FULL_MILLIS = 20;

  /**
   * @param used the demand, as a share of the healthy server's capacity
   */
  static ServiceModel of(@Nullable Bottleneck fault, double used) {
    if (fault == null || fault == Bottleneck.ERRORS) {
      return new ServiceModel(
          fault, 1 / Math.max(1, used), fault != null && used > 0 ? FAILING : 0, 0);
    }
    double full = used / SICK_CAPACITY;
    double queueing = full < 1 ? COMMAND_MILLIS * full / (1 - full) : Double.POSITIVE_INFINITY;
    return new ServiceModel(
        fault, 1 / Math.max(1, full), 0, Math.min(queueing, FULL_MILLIS * full));
  }

  /** The share of what they want that the clients get. */
  double got() {
    return answered * (1 - failed);
  }

  /** The share of the demand that shows as commands in flight. */
  double visible() {
    return fault == null ? 1 : got();
  }

  double linkMillis() {
    return waitFor(Bottleneck.LINK);
  }

  Waits waits(double operationsPerSecond) {
    return new Waits(
        linkMillis(),
        waitFor(Bottleneck.PEERS),
        waitFor(Bottleneck.DISK),
        waitFor(Bottleneck.PROCESSOR),
        failed,
        operationsPerSecond * linkMillis() / 1000,
        0,
        null,
        0,
        0);
  }

  private double waitFor(Bottleneck cause) {
    return fault == cause ? waitMillis : 0;
  }
}
