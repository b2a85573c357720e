package io.sandrift.server.distribution;

import java.util.Optional;

/** The view of the master that other servers need. Safe for all threads. */
interface KnownMaster {

  /** The latest master that is known; it may be dead. */
  Optional<MasterElection.Master> current();

  /**
   * Whether a decision of this epoch is still valid. A higher epoch invalidates all lower epochs.
   */
  boolean accept(long epoch);
}
