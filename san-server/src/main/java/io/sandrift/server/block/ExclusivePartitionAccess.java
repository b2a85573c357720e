package io.sandrift.server.block;

/**
 * A handle for exclusive access to a partition's extents, usually held by the partition's replica.
 * The partition's gate stays shut until the handle is released. Thread-safe.
 */
public final class ExclusivePartitionAccess {
  private final PartitionGate gate;
  private final Runnable release;

  ExclusivePartitionAccess(PartitionGate gate, Runnable release) {
    this.gate = gate;
    this.release = release;
  }

  /** Says whether the replica is the primary. */
  public void setPrimary(boolean isPrimary) {
    gate.isPrimary = isPrimary;
  }

  /** Adds a request that was served to the partition's traffic. */
  public void count(BlockRequest request) {
    gate.count(request);
  }

  /** Ends the exclusive access, so that the partition's gate follows the map again. */
  public void release() {
    release.run();
  }
}
