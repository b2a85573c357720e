package io.sandrift.server.distribution;

import java.util.Optional;

/**
 * Tells which server is the elected master of client distribution, and whether a master's decision
 * is still valid. Thread-safe.
 */
interface KnownMaster {

  /** The latest master that is known; it may be dead. */
  Optional<MasterElection.Master> current();

  /**
   * Whether a decision of this epoch is still valid. A higher epoch invalidates all lower epochs.
   */
  boolean accept(long epoch);
}
