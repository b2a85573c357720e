package io.sandrift.server.distribution;

import java.util.Optional;

/** What a server that isn't the master needs to know of it. Safe for all threads. */
interface KnownMaster {

  /** The latest master that is known; it may be dead. */
  Optional<MasterElection.Master> current();

  /** Whether a decision of this epoch still counts; a higher one makes lower ones void. */
  boolean accept(long epoch);
}
