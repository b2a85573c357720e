package io.sandrift.server.replication;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.replication.ledger.LineageMetadata;
import io.sandrift.server.replication.protocol.IdleSync;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.health.DiskHangDetector;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.function.Consumer;

/**
 * Gives access to the data and the replica metadata of one lineage (a volume with its snapshots and
 * clones) on one disk, and syncs them. All of the lineage's replicas on that disk share it.
 *
 * @param syncs one flush of the lineage serves all its partitions
 * @param checksumSyncs make the disk's checksums durable
 */
record LineageStorage(
    StripeLayout layout, Location location, BatchedTask syncs, BatchedTask checksumSyncs)
    implements IdleSync.Disk {

  static LineageStorage of(StripeLayout layout, Location location, ReplicaLoop loop) {
    return new LineageStorage(
        layout,
        location,
        new BatchedTask(loop, then -> flush(location.extents(), then)),
        new BatchedTask(loop, location.disk().store().checksumSyncer()::syncSoon));
  }

  LineageStore extents() {
    return location.extents();
  }

  LineageMetadata ledger() {
    return location.ledger();
  }

  DiskHangDetector watch() {
    return location.disk().store().health().watch();
  }

  DiskWaits waits() {
    return location.disk().store().waits();
  }

  boolean hasFreeSpace() {
    return location.disk().store().hasFreeSpace();
  }

  /**
   * Starts the disk watch before the sync is queued, since the thread that would begin it may
   * itself hang on the disk.
   */
  void sync(Consumer<Boolean> then) {
    waits().behindSync.begin();
    syncs.ask(
        isDone -> {
          waits().behindSync.end();
          then.accept(isDone);
        });
  }

  @Override
  public void syncWithChecksums(Consumer<Boolean> then) {
    sync(
        isDone -> {
          if (isDone) {
            checksumSyncs.ask(then);
          } else {
            then.accept(false);
          }
        });
  }

  @Override
  public boolean isClean() {
    return ledger().isClean();
  }

  @Override
  public void setClean() {
    ledger().setClean();
  }

  private static void flush(LineageStore extents, Consumer<Boolean> then) {
    IoCompletion ended = status -> then.accept(status == IoStatus.OK);
    extents.submit(new BlockRequest(Operation.FLUSH, 0, 0, 0, ended));
  }
}
