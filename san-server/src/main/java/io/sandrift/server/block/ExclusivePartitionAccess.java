package io.sandrift.server.block;

/**
 * A handle that gives its holder, usually the replication code, exclusive access to one partition's
 * stored data on this server. Until the handle is released, the partition's {@link PartitionGate}
 * lets no request through to the store directly. Thread-safe.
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
