package io.sandrift.server.scsi.copy;

import io.sandrift.server.scsi.reservation.Access;
import io.sandrift.server.scsi.sbc.BlockUnit;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.NexusListener;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the disks that one host's EXTENDED COPY commands may read and write. Safe to call from any
 * thread.
 */
@FunctionalInterface
public interface DiskDirectory {

  DiskDirectory EMPTY = (type, designator) -> Optional.empty();

  /**
   * The disk that a designator names, or empty if none that is open does.
   *
   * @param type the designator type (SPC-4, device identification VPD page)
   */
  Optional<CopyDisk> find(int type, byte[] designator);

  /**
   * Starts opening a closed disk that {@link #find} didn't return; false if there is no such disk.
   */
  default boolean beginOpening(int type, byte[] designator) {
    return false;
  }

  /** What a copy needs of a disk. */
  interface CopyDisk {

    /** Its blocks, for reading only. */
    BlockUnit blockUnit();

    /**
     * Opens a write path to the disk that is fenced together with the nexus that copies.
     *
     * @param aborts told when a reset or a preemption at this disk aborts the tasks of that nexus
     */
    CompletableFuture<Destination> openDestination(NexusId nexus, NexusListener aborts);

    /** Whether the nexus that copies may read, or write, it now. */
    boolean allows(NexusId nexus, Access access);
  }

  /**
   * A disk that a copy writes to.
   *
   * @param close to be run once, when none of the copy's writes is in flight any more
   */
  record Destination(BlockUnit unit, Runnable close) {}
}
