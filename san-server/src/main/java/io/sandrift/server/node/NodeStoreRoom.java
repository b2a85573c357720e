package io.sandrift.server.node;

import io.sandrift.server.replication.repartition.StoreRoom;
import io.sandrift.server.store.ExtentStore;
import java.io.IOException;
import java.util.function.LongSupplier;

/** The store's room, for those who move partitions here. The trash counts as free. */
record NodeStoreRoom(ExtentStore store, LongSupplier trashBytes) implements StoreRoom {

  @Override
  public long capacityBytes() throws IOException {
    return store.usage().capacity();
  }

  @Override
  public long freeBytes() throws IOException {
    return store.usageOnDisk().less(trashBytes.getAsLong()).free();
  }

  /** The bytes that new replicas may take. */
  long roomForReplicas() {
    try {
      return unreservedBytes();
    } catch (IOException e) {
      return 0;
    }
  }
}
