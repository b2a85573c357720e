package io.sandrift.server.replication;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.ledger.VolumeLedger;
import io.sandrift.server.store.LocalVolume;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What this server's disk has of one volume, as its replicas share it.
 *
 * @param syncs one flush of the volume serves all its partitions
 */
record VolumeStore(
    StripeLayout layout,
    LocalVolume extents,
    VolumeLedger ledger,
    DiskWatch watch,
    BooleanSupplier hasRoom,
    Batched syncs) {

  static VolumeStore of(
      Volume volume,
      LocalVolume extents,
      VolumeLedger ledger,
      DiskWatch watch,
      BooleanSupplier hasRoom,
      ReplicaLoop loop) {
    Batched syncs = new Batched(loop, then -> flush(extents, watch.syncs, then));
    return new VolumeStore(
        new StripeLayout(volume.fixed().stripeUnitBytes(), volume.fixed().partitions()),
        extents,
        ledger,
        watch,
        hasRoom,
        syncs);
  }

  private static void flush(
      LocalVolume extents, DiskWatch.Progress progress, Consumer<Boolean> then) {
    progress
        .around(done -> extents.submit(new BlockRequest(Operation.FLUSH, 0, 0, 0, done)))
        .accept(status -> then.accept(status == IoStatus.OK));
  }
}
