package io.sandrift.server.hosting;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * How volumes and snapshots become something that initiators can mount. Changed on {@link
 * VolumeFollower}'s thread, asked on any.
 */
interface Presentation {

  /**
   * Lets initiators mount the disk from now on.
   *
   * @param opener opens it if it is closed
   */
  void present(OnlineDisk disk, Function<OnlineDisk, CompletableFuture<?>> opener);

  /** Makes its logical unit; may come before {@link #present}. */
  void opened(OpenDisk disk);

  /** It has no sessions, and stays presented. */
  void closed(Disk disk);

  /** Tells initiators what concerns them of a change. */
  void changed(Disk before, Disk now);

  /** This server's own way to the disk is a new one. */
  void rolledBack(OpenDisk disk);

  /** Presents it no longer and ends its sessions; completes when none of their I/O is under way. */
  CompletableFuture<Void> withdraw(Disk disk);

  /** Where initiators find the disk, {@code iscsi://host:port/target/0} for each portal. */
  List<String> urls(Disk disk);
}
