package io.sandrift.server.block;

import io.sandrift.volume.stripe.StripeLayout;
import java.util.stream.LongStream;

/**
 * Reports and frees the space that a store has allocated for a lineage (a volume with its snapshots
 * and clones), stripe unit by stripe unit. It covers all copy-on-write layers, and so includes the
 * data of snapshots. Thread-safe.
 */
public interface ExtentUsage {

  /** Returns an upper bound: this stripe unit and all later ones are unallocated. */
  long unitLimit();

  /** Whether any layer holds data of the stripe unit. */
  boolean isAllocated(long unit);

  /** The first allocated unit from this one on, or -1. */
  default long nextAllocated(long from) {
    return LongStream.range(from, unitLimit()).filter(this::isAllocated).findFirst().orElse(-1);
  }

  /** The allocated units of a partition, in order. Skips what a thin volume has never written. */
  default LongStream unitsOf(StripeLayout layout, int partition) {
    return LongStream.iterate(
        nextOf(layout, partition, 0),
        unit -> unit >= 0,
        unit -> nextOf(layout, partition, unit + layout.partitions()));
  }

  private long nextOf(StripeLayout layout, int partition, long from) {
    long unit = nextAllocated(from);
    while (unit >= 0 && layout.partitionOf(unit) != partition) {
      unit = nextAllocated(unit + Math.floorMod(partition - unit, layout.partitions()));
    }
    return unit;
  }

  /** The bytes that each partition takes, by its number. Blocks. */
  long[] bytesByPartition(StripeLayout layout);

  default boolean hasCompressedUnits() {
    return false;
  }

  /** Frees all layers of a unit. Blocks. */
  IoStatus erase(long unit);
}
