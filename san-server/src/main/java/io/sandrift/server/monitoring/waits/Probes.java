package io.sandrift.server.monitoring.waits;

/**
 * Samples the latency of a server's disks, event loops and links to other servers, once in each
 * window.
 */
@FunctionalInterface
public interface Probes {

  /** Finds no wait. */
  Probes NONE = isBusy -> new Readings(0, 0, 0, 0, 0, 0);

  /**
   * The mean waits of one window.
   *
   * @param peersSeconds a round trip to the typical other server
   * @param diskSeconds a request to the store
   * @param diskRequests the mean number of requests in the store
   * @param processorSeconds the delay of an event loop
   * @param peerFailures requests that other servers have failed
   * @param peerLoss the share of packets that are lost on the way to the typical other server
   */
  record Readings(
      double peersSeconds,
      double diskSeconds,
      double diskRequests,
      double processorSeconds,
      long peerFailures,
      double peerLoss) {}

  /**
   * Ends a window, and begins the next.
   *
   * @param isBusy whether the server has work; an idle one isn't probed
   */
  Readings endWindow(boolean isBusy);
}
