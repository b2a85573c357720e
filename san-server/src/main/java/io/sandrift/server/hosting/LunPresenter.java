package io.sandrift.server.hosting;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * How volumes and snapshots become something that initiators can mount. Changed on {@link
 * CatalogFollower}'s thread, asked on any.
 */
interface LunPresenter {

  /**
   * Lets initiators mount the disk from now on.
   *
   * @param opener opens it if it is closed
   */
  void present(PublishedLun disk, Function<PublishedLun, CompletableFuture<?>> opener);

  /** Makes its logical unit; may come before {@link #present}. */
  void opened(OpenLun disk);

  /** It has no sessions, and stays presented. */
  void closed(LunSpec disk);

  /** Tells initiators what concerns them of a change. */
  void changed(LunSpec before, LunSpec now);

  /** This server's own way to the disk is a new one. */
  void rolledBack(OpenLun disk);

  /** Presents it no longer and ends its sessions; completes when none of their I/O is under way. */
  CompletableFuture<Void> withdraw(LunSpec disk);

  /** Where initiators find the disk, {@code iscsi://host:port/target/0} for each portal. */
  List<String> urls(LunSpec disk);
}
