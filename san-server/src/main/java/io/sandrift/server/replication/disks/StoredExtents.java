package io.sandrift.server.replication.disks;

import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.LineageStore;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * A read-only view of the space that a lineage (a volume with its snapshots and clones) has
 * allocated on this server's disks. It works while the lineage is closed, too.
 */
record StoredExtents(LineageSpec spec, Locations locations, Map<Integer, LineageStore> stores)
    implements ExtentUsage {
  @Override
  public long unitLimit() {
    return stores.values().stream().mapToLong(LineageStore::unitLimit).max().orElse(0);
  }

  @Override
  public boolean isAllocated(long unit) {
    LineageStore location = stores.get(locations.diskOf((int) (unit % spec.partitions())));
    return location != null && location.isAllocated(unit);
  }

  @Override
  public LongStream unitsOf(StripeLayout layout, int partition) {
    LineageStore location = stores.get(locations.diskOf(partition));
    return location == null ? LongStream.empty() : location.unitsOf(layout, partition);
  }

  @Override
  public long[] bytesByPartition(StripeLayout layout) {
    long[] bytes = new long[layout.partitions()];
    stores.forEach(
        (disk, store) -> {
          long[] its = store.bytesByPartition(layout);
          Arrays.setAll(
              bytes,
              partition -> locations.diskOf(partition) == disk ? its[partition] : bytes[partition]);
        });
    return bytes;
  }

  @Override
  public boolean hasCompressedUnits() {
    return stores.values().stream().anyMatch(LineageStore::hasCompressedUnits);
  }

  /** Only an open lineage frees units. */
  @Override
  public IoStatus erase(long unit) {
    return IoStatus.UNAVAILABLE;
  }
}
