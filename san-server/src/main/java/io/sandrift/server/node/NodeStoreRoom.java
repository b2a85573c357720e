package io.sandrift.server.node;

import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.reconcile.Room;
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

  Room forReplicas() {
    long oneDisk =
        disks.takingCopies().stream().mapToLong(disk -> disk.usage().free()).max().orElse(0);
    try {
      return new Room(freeBytes(), unreservedBytes(), oneDisk + trashBytes.getAsLong());
    } catch (IOException e) {
      return Room.NONE;
    }
  }
}
