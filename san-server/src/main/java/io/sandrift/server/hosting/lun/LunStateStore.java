package io.sandrift.server.hosting.lun;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster-wide store for the logical units' shared SCSI state, such as reservations. It offers
 * up-to-date reads and compare-and-set. Nothing here blocks.
 */
interface LunStateStore {

  /**
   * A volume's stored state.
   *
   * @param changedAt when it was written, on the clock by which memberships begin ({@link
   *     ClusterMembers})
   */
  record Entry(byte[] content, long changedAt) {}

  /** Reads the stored state, including all writes that completed before this call. */
  CompletableFuture<Optional<Entry>> read(LunName name);

  /**
   * Writes the state that follows the one with {@code revision}; nothing is kept at revision 0.
   *
   * @return whether it was written; fails when that isn't known
   */
  CompletableFuture<Boolean> compareAndSet(LunName name, long revision, byte[] content);
}
