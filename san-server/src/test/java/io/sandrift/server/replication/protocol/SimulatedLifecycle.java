package io.sandrift.server.replication.protocol;

import io.sandrift.volume.partition.PartitionState;

/**
 * Keeps a replica of one partition running in a simulated process for as long as the partition's
 * entry places one there.
 */
final class SimulatedLifecycle {

  private final SimulatedServer server;
  private final PartitionId partition;
  private final SimulatedCopy copy;
  private PartitionState entry;
  private Replica replica;
  private boolean isErasing;
  private boolean isClosed;

  SimulatedLifecycle(SimulatedServer server, PartitionId partition, PartitionState entry) {
    this.server = server;
    this.partition = partition;
    this.copy = server.copy(partition);
    this.entry = entry;
  }

  /** Null if there is none here. */
  Replica replica() {
    return replica;
  }

  void follow(PartitionState heard) {
    if (heard.epoch() > entry.epoch()) {
      entry = heard;
    }
    if (isErasing || isClosed) {
      return;
    }
    boolean isPlaced = entry.replicas().contains(server.id);
    if (replica != null) {
      replica.learn(entry);
      if (!isPlaced && entry.epoch() >= replica.entry().epoch()) {
        drop();
      }
    } else if (isPlaced) {
      replica = server.replicas().add(partition, copy, entry, server.newIdleSync(partition));
    } else if (!copy.record().isNone()) {
      erase();
    }
  }

  /**
   * Closes the replica, in the middle of anything but a failed sync, and opens it again after that
   * time.
   */
  void reopenAfter(SimulatedWorld world, long time) {
    Replica closed = replica;
    if (closed == null
        || (closed.copy().hasFailed() && closed.readiness() == CloseReadiness.BUSY)) {
      return;
    }
    long run = server.run();
    replica = null;
    isClosed = true;
    copy.takeBack();
    world.say(() -> server.id + " closes " + partition.number());
    server
        .replicas()
        .remove(closed, () -> world.after(time, () -> server.run(run, () -> open(world))));
  }

  private void open(SimulatedWorld world) {
    isClosed = false;
    follow(world.entry(partition));
    if (replica != null) {
      replica.resume();
    }
  }

  private void drop() {
    Replica dropped = replica;
    replica = null;
    isErasing = true;
    copy.takeBack();
    server.replicas().remove(dropped, this::erase);
  }

  private void erase() {
    isErasing = true;
    copy.save(
        ReplicaRecord.NONE,
        () -> {
          copy.freeSome();
          isErasing = false;
          follow(entry);
        });
  }
}
