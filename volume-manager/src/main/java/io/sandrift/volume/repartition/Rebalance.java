package io.sandrift.volume.repartition;

/** The quantity that a repartition plan balances among the servers that stay. */
public enum Rebalance {
  /** Nothing beyond the moves that joining and leaving servers need. */
  NONE,
  /** The used fraction of each server's capacity. */
  CAPACITY,
  /** The servers' pressures: hot and cold partitions change places. */
  LOAD
}
