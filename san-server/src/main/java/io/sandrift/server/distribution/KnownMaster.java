package io.sandrift.server.distribution;

import java.util.Optional;

/**
 * Tells which server is the elected master, the server that balances iSCSI sessions across the
 * cluster. It also tells whether a master's decision is still valid, which it isn't once a newer
 * master is known. Thread-safe.
 */
interface KnownMaster {

  /** The latest master that is known; it may be dead. */
  Optional<MasterElection.Master> current();

  /**
   * Whether a decision of this epoch is still valid. A higher epoch invalidates all lower epochs.
   */
  boolean accept(long epoch);
}
