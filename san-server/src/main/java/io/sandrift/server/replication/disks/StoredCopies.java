package io.sandrift.server.replication.disks;

import io.sandrift.server.replication.protocol.LocationChoice;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Reports what each of this server's disks holds of one partition, so that {@link LocationChoice}
 * can decide which disk has the current replica. No method blocks.
 */
record StoredCopies(Disks disks, LocationRecords records, LineageSpec spec, int partition)
    implements LocationChoice.DiskFacts {

  @Override
  public List<LocationChoice.Copy> copies() {
    return disks.working().stream()
        .map(
            disk ->
                new LocationChoice.Copy(
                    disk.number(),
                    records.isAbandoned(disk.number()),
                    moveOn(disk),
                    recordOn(disk),
                    () -> unitsOn(disk).count()))
        .toList();
  }

  @Override
  public boolean isOneAway() {
    return !disks.awaited().isEmpty();
  }

  /** Whether a disk has data, a record or a move number. */
  boolean hasAnything(Disk disk) {
    return !recordOn(disk).isNone()
        || moveOn(disk) > LocationChoice.UNNUMBERED
        || unitsOn(disk).findAny().isPresent();
  }

  long highestMove(int exceptDisk) {
    return disks.all().stream()
        .filter(disk -> disk.number() != exceptDisk)
        .mapToLong(this::moveOn)
        .reduce(LocationChoice.UNNUMBERED, Math::max);
  }

  long moveOn(Disk disk) {
    return disk.ledger()
        .find(spec.id())
        .map(its -> its.move(partition))
        .orElse(LocationChoice.UNNUMBERED);
  }

  LongStream unitsOn(Disk disk) {
    StripeLayout layout = new StripeLayout(spec.stripeUnitBytes(), spec.partitions());
    return disk.store()
        .find(spec.id())
        .map(its -> its.unitsOf(layout, partition))
        .orElseGet(LongStream::empty);
  }

  private ReplicaRecord recordOn(Disk disk) {
    return disk.ledger()
        .find(spec.id())
        .map(its -> its.record(partition))
        .orElse(ReplicaRecord.NONE);
  }
}
