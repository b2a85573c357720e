package io.sandrift.server.net.peer;

import java.time.Duration;

/**
 * The limits of connections between servers.
 *
 * @param connectTimeout for a connection and its handshake
 * @param silence how long a peer that owes an answer may be silent, even to PINGs, before its
 *     connection is closed
 * @param requests the most requests in flight on one connection; further requests wait and retry
 * @param bytes the most data in flight on one connection, likewise
 * @param congestionControl the TCP congestion control algorithm
 */
public record PeerLimits(
    Duration connectTimeout,
    Duration silence,
    int requests,
    long bytes,
    CongestionControl congestionControl) {

  /** The default limits. */
  public static final PeerLimits DEFAULT =
      new PeerLimits(
          Duration.ofSeconds(2),
          Duration.ofSeconds(3),
          4096,
          64L << 20,
          CongestionControl.OF_SYSTEM);
}
