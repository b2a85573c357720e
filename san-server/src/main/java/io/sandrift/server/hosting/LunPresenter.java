package io.sandrift.server.hosting;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Exposes volumes and snapshots to initiators as targets that they can log in to. Changed on {@link
 * CatalogFollower}'s thread, and queried on any thread.
 */
interface LunPresenter {

  /**
   * Lets initiators mount the disk from now on.
   *
   * @param opener opens it if it is closed
   */
  void present(PublishedLun disk, Function<PublishedLun, CompletableFuture<?>> opener);

  /** Creates the disk's logical unit. May be called before {@link #present}. */
  void opened(OpenLun disk);

  /**
   * Called when a disk without sessions is closed; it stays presented. Completes when its route may
   * be released.
   */
  CompletableFuture<?> closed(LunSpec disk);

  /** Notifies initiators of the parts of a change that affect them. */
  void changed(LunSpec before, LunSpec now);

  /** Called after a rollback, when this server has a new route to the disk. */
  void rolledBack(OpenLun disk);

  /**
   * Removes the disk's target and ends its sessions; completes when none of their I/O is in flight.
   */
  CompletableFuture<Void> withdraw(LunSpec disk);

  /** Where initiators find the disk, {@code iscsi://host:port/target/0} for each portal. */
  List<String> urls(LunSpec disk);
}
