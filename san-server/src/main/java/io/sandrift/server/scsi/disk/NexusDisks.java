package io.sandrift.server.scsi.disk;

import io.sandrift.server.scsi.copy.DiskDirectory;
import io.sandrift.server.scsi.reservation.Access;
import io.sandrift.server.scsi.sbc.BlockUnit;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.NexusListener;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The disks that the copies of one nexus may name: its own disk by its own way, and the others.
 *
 * @param unit the nexus's way to its disk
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
