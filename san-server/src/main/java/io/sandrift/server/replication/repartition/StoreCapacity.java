package io.sandrift.server.replication.repartition;

import java.io.IOException;
import java.util.Map;

/** Reports the capacity and free space of this server's store, for planning. Thread-safe. */
public interface StoreCapacity {

  /** The store's total capacity, in bytes. */
  long capacityBytes() throws IOException;

  /** The bytes that new extents can still take; reserved space isn't free. */
  long freeBytes() throws IOException;

  /** The bytes that balancing may still bring to each class of disk; empty if that isn't known. */
  default Map<String, Long> roomByClass() {
    return Map.of();
  }
}
