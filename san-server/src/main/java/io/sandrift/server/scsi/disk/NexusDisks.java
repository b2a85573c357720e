package io.sandrift.server.scsi.disk;

import io.sandrift.server.scsi.copy.DiskDirectory;
import io.sandrift.server.scsi.reservation.Access;
import io.sandrift.server.scsi.sbc.BlockUnit;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.NexusListener;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the disks that one nexus's EXTENDED COPY commands may name: its own disk, through its own
 * I/O path, and other disks.
 *
 * @param unit the nexus's I/O path to its own disk
 */
record NexusDisks(DiskDeviceServer disk, BlockUnit unit, DiskDirectory others)
    implements DiskDirectory, DiskDirectory.CopyDisk {

  @Override
  public Optional<CopyDisk> find(int type, byte[] designator) {
    return disk.isDesignatedBy(type, designator)
        ? Optional.of(this)
        : others.find(type, designator);
  }

  @Override
  public boolean beginOpening(int type, byte[] designator) {
    return others.beginOpening(type, designator);
  }

  @Override
  public BlockUnit blockUnit() {
    return unit;
  }

  /** The copy is a task of the nexus here, and is aborted with its other tasks. */
  @Override
  public CompletableFuture<Destination> openDestination(NexusId nexus, NexusListener aborts) {
    return CompletableFuture.completedFuture(new Destination(unit, () -> {}));
  }

  @Override
  public boolean allows(NexusId nexus, Access access) {
    return disk.allows(nexus, access);
  }
}
