package io.sandrift.volume.balance;

/**
 * A temporary IOPS limit that the planner puts on a volume, so that another volume on the same
 * disks gets its minimum IOPS.
 *
 * @param protects the volume that got less than its minimum
 */
public record NeighbourLimit(String volume, int maxIops, String protects) {}
