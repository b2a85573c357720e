package io.sandrift.server.iscsi;

import io.netty.channel.EventLoop;
import io.sandrift.server.net.StillQueuedException;
import io.sandrift.server.net.Trace;
import io.sandrift.server.scsi.task.NexusId;
import java.util.concurrent.CompletableFuture;

/** Lets a nexus begin at this server; implemented by the wiring. */
@FunctionalInterface
public interface NexusOpener {

  /**
   * Takes the nexus's next epoch and fences what an earlier login of it left behind at any server.
   *
   * @param loop the connection's, which all of the nexus's I/O comes from
   * @param trace for the log lines of the fencing servers
   * @param onFenced told, once and on any thread, when the same nexus has logged in anew elsewhere,
   *     or what it has logged in to is gone
   * @return completes on any thread; fails when it can't be had now, saying why
   */
  CompletableFuture<OpenedNexus> open(
      NexusId nexus, Host host, Trace trace, EventLoop loop, Runnable onFenced);

  /**
   * Opens the target's volume, if it is closed. That has its own queue, so it takes no turn of the
   * {@link LoginQueue}.
   *
   * @return completes on any thread; may fail with {@link StillQueuedException}
   */
  default CompletableFuture<?> openVolume() {
    return CompletableFuture.completedFuture(true);
  }
}
