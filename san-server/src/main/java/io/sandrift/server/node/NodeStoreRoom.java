package io.sandrift.server.node;

import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.repartition.StoreRoom;
import java.io.IOException;
import java.util.function.LongSupplier;

/** The store's room, for those who move partitions here. The trash counts as free. */
record NodeStoreRoom(Disks disks, LongSupplier trashBytes) implements StoreRoom {

  @Override
  public long capacityBytes() throws IOException {
    return disks.hasAdded() ? disks.usage().capacity() : disks.first().store().usage().capacity();
  }

  @Override
  public long freeBytes() throws IOException {
    return disks.usage().less(trashBytes.getAsLong()).free();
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
