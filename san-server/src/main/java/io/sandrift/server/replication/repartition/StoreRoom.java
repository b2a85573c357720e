package io.sandrift.server.replication.repartition;

import java.io.IOException;

/** The capacity of this server's store. Safe for all threads. */
public interface StoreRoom {

  /** The store's total capacity, in bytes. */
  long capacityBytes() throws IOException;

  /** The bytes that new extents can still take; reserved space isn't free. */
  long freeBytes() throws IOException;

  /**
   * Space available to copies; 2% is reserved for writes. Negative when writes use that reserve.
   */
  default long unreservedBytes() throws IOException {
    return freeBytes() - capacityBytes() / 50;
  }
}
