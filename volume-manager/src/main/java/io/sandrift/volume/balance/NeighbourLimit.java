package io.sandrift.volume.balance;

/**
 * A temporary limit on a volume, for the sake of another one's minimum.
 *
 * @param protects the volume that got less than its minimum
 */
public record NeighbourLimit(String volume, int maxIops, String protects) {}
