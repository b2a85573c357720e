package io.sandrift.server.net.peer;

/**
 * The round-trip time and TCP retransmissions that a probe has measured on one connection to a
 * peer.
 *
 * @param roundTripNanos of a ping that was sent behind the block requests
 * @param sentSegments TCP segments since the last probe
 * @param resentSegments those of them that had to be sent again
 */
public record LinkReading(long roundTripNanos, long sentSegments, long resentSegments) {}
