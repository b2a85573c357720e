package io.sandrift.server.block;

import io.sandrift.volume.stripe.StripeLayout;
import java.util.stream.LongStream;

/** The space that a store keeps for a lineage, all layers together. Safe for all threads. */
public interface ExtentUsage {

  /** No unit from this one on takes any. */
  long unitLimit();

  /** Whether some layer has something of the unit. */
  boolean isAllocated(long unit);

  /** The allocated units of a partition. */
  default LongStream unitsOf(StripeLayout layout, int partition) {
    long limit = unitLimit();
    return LongStream.iterate(partition, unit -> unit < limit, unit -> unit + layout.partitions())
        .filter(this::isAllocated);
  }

  /** What each partition takes, by its number. Blocks. */
  long[] bytesByPartition(StripeLayout layout);

  /** Frees all layers of a unit. Blocks. */
  IoStatus erase(long unit);
}
