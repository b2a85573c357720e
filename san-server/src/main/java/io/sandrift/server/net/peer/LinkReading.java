package io.sandrift.server.net.peer;

/**
 * What a probe found out about one connection to a peer.
 *
 * @param roundTripNanos of a ping that was sent behind the block requests
 * @param sentSegments TCP segments since the last probe
 * @param resentSegments those of them that had to be sent again
 */
public record LinkReading(long roundTripNanos, long sentSegments, long resentSegments) {}
