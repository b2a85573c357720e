package io.sandrift.server.block;

/**
 * Exclusive access to a partition's extents, usually for its replica. The partition's gate stays
 * shut meanwhile. Safe for all threads.
 */
public final class LentPartition {
  private final PartitionGate gate;
  private final Runnable giveBack;

  LentPartition(PartitionGate gate, Runnable giveBack) {
    this.gate = gate;
    this.giveBack = giveBack;
  }

  /** Says whether the replica is the primary. */
  public void setLed(boolean isLed) {
    gate.isLed = isLed;
  }

  /** Adds a request that was served to the partition's traffic. */
  public void count(BlockRequest request) {
    gate.count(request);
  }

  /** Returns the partition, so that its gate follows the map again. */
  public void giveBack() {
    giveBack.run();
  }
}
