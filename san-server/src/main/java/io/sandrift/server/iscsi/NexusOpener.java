package io.sandrift.server.iscsi;

import io.netty.channel.EventLoop;
import io.sandrift.server.net.StillQueuedException;
import io.sandrift.server.net.Trace;
import io.sandrift.server.scsi.task.NexusId;
import java.util.concurrent.CompletableFuture;

/**
 * Connects a new login to its target's volume, after fencing the earlier logins of the same I_T
 * nexus. The {@code hosting} package implements it.
 */
@FunctionalInterface
public interface NexusOpener {

  /**
   * Takes the nexus's next epoch and fences what an earlier login of it left behind at any server.
   *
   * @param loop the connection's event loop, from which all of the nexus's I/O comes
   * @param trace for the log lines of the fencing servers
   * @param onFenced called once, on any thread, when the same nexus has logged in again elsewhere,
   *     or its volume was rolled back or deleted
   * @return completes on any thread; fails with the reason if the nexus can't be opened now
   */
  CompletableFuture<OpenedNexus> open(
      NexusId nexus, Host host, Trace trace, EventLoop loop, Runnable onFenced);

  /**
   * Opens the target's volume, if it is closed. That has its own queue, so it takes no slot in the
   * {@link LoginQueue}.
   *
   * @return completes on any thread; may fail with {@link StillQueuedException}
   */
  default CompletableFuture<?> openVolume() {
    return CompletableFuture.completedFuture(true);
  }
}
