package io.sandrift.server.block;

/** A handle for exclusive access to a partition's extents, usually held by the partition's replica. The partition's gate stays shut until the handle is released. Thread-safe. */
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

  /** Ends the exclusive access, so that the partition's gate follows the map again. */
  public void giveBack() {
    giveBack.run();
  }
}
