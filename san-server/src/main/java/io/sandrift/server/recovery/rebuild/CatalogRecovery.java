package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.membership.ServerId;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The server side of {@code sandrift cluster recover}: previews a recovery of the catalog, or
 * carries it out. Safe for all threads; blocks.
 */
public interface CatalogRecovery {
  /**
   * Changes nothing.
   *
   * @param off the servers of which the operator says that they are off
   */
  RecoveryPreview preview(Set<ServerId> off);

  /**
   * Carries the recovery out, and returns what it did.
   *
   * @param approve sees the outlook first, and throws to call the recovery off; it must do so if
   *     there is an obstacle
   */
  RecoveryPreview recover(Set<ServerId> off, Consumer<RecoveryPreview> approve);
}
