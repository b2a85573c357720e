package io.sandrift.server.store.health;

import io.sandrift.server.block.BlockRequest;

/**
 * Counts the disk accesses of each partition of a lineage (a volume with its snapshots and clones)
 * on one disk, to show which partitions are hot. Any thread counts without a lock; a lost count
 * costs only a little accuracy.
 */
public final class PartitionHeat {

  /** By partition; empty if nobody has asked before. */
  public record Counts(int[] reads, int[] writes) {}

  private static final Counts NONE = new Counts(new int[0], new int[0]);

  private volatile Counts counts = NONE;

  public void read(BlockRequest request) {
    count(counts.reads, request);
  }

  public void wrote(BlockRequest request) {
    count(counts.writes, request);
  }

  private static void count(int[] partitions, BlockRequest request) {
    if (partitions.length > 0) {
      partitions[(int) (request.unit() % partitions.length)] +=
          DiskMeter.accesses(request.length());
    }
  }

  /** Returns the counts since the last call, and begins anew. */
  public Counts take(int partitions) {
    Counts taken = counts;
    counts = new Counts(new int[partitions], new int[partitions]);
    return taken;
  }
}
