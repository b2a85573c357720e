package io.sandrift.server.hosting;

import io.netty.channel.EventLoop;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.hosting.OpenLun.NexusDevice;
import io.sandrift.server.hosting.fencing.ExtendedCopyLogins;
import io.sandrift.server.iscsi.Host;
import io.sandrift.server.scsi.copy.DiskDirectory.CopyDisk;
import io.sandrift.server.scsi.copy.DiskDirectory.Destination;
import io.sandrift.server.scsi.disk.DiskDeviceServer;
import io.sandrift.server.scsi.reservation.Access;
import io.sandrift.server.scsi.sbc.BlockUnit;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.NexusListener;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A host that sends EXTENDED COPY commands which refer to other volumes. Checks the host's access
 * to those volumes, and logs in to a destination on its behalf. Safe for all threads.
 *
 * @param mayWrite false if the host's session is read-only
 * @param session the host's login to the volume that receives the commands
 * @param loop the session's event loop
 * @param confirmation whether a volume's import mark lets the host write, as ZooKeeper has it
 */
record ExtendedCopyHost(
    Host host,
    boolean mayWrite,
    ExtendedCopyLogins.Login session,
    EventLoop loop,
    ExtendedCopyLogins copies,
    Function<VolumeId, CompletableFuture<Boolean>> confirmation) {

  boolean mayUse(LunSpec disk) {
    return host.rights().test(disk.targetName());
  }

  /**
   * Returns another disk, fixed to its current view, so that a copy doesn't continue across a
   * rollback.
   */
  CopyDisk disk(OpenLun open, DiskDeviceServer disk) {
    long viewNumber = open.ownViewNumber();
    return new CopyDisk() {
      @Override
      public BlockUnit blockUnit() {
        return disk.blockUnit();
      }

      @Override
      public CompletableFuture<Destination> openDestination(NexusId nexus, NexusListener aborts) {
        return open.openForCopy(viewNumber, new SessionLease(host.lease()), loop)
            .thenCompose(its -> tieToSession(open, its))
            .thenApply(its -> disk.destination(its.device(), nexus, aborts, its.release()));
      }

      @Override
      public boolean allows(NexusId nexus, Access access) {
        // An attachment covers the volume's snapshots, from which a copy can name the volume.
        return mayUse(open.disk())
            && (mayWrite || access != Access.WRITE)
            && disk.allows(nexus, access);
      }
    };
  }

  private CompletableFuture<NexusDevice> tieToSession(OpenLun open, NexusDevice its) {
    ExtendedCopyLogins.Tie tie =
        new ExtendedCopyLogins.Tie(
            session, ExtendedCopyLogins.Login.of(open.volume().lineage(), its.way().login()));
    its.way().settled().thenRun(() -> copies.remove(tie)).exceptionally(FaultHandler::endOfChain);
    return copies
        .add(tie)
        .thenCompose(added -> confirmation.apply(open.volume().id()))
        .thenAccept(
            isWritable -> {
              if (!isWritable) {
                throw new UnavailableException("the volume is a standby");
              }
            })
        .whenComplete(
            (added, failure) -> {
              if (failure != null) {
                its.release().run();
              }
            })
        .thenApply(added -> its);
  }
}
