package io.sandrift.server.hosting.trash;

import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Tells the trash purger how full one disk is, and what takes its space.
 *
 * @param storedBytes the bytes that a lineage takes on the disk
 * @param hasRefusedWithin whether the disk had no space for a write within the given time
 */
public record DiskFill(
    Supplier<StoreUsage> usage,
    ToLongFunction<VolumeId> storedBytes,
    Predicate<Duration> hasRefusedWithin) {

  boolean has(VolumeId lineage) {
    return storedBytes.applyAsLong(lineage) > 0;
  }
}
