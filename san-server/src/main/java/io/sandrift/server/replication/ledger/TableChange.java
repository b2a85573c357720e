package io.sandrift.server.replication.ledger;

import java.io.IOException;

/**
 * A pending change of a metadata table, which takes part in a {@link GroupCommit}. Its methods are
 * called on the ledger's thread, one at a time.
 */
interface TableChange {

  /** Writes what has to be durable before the rows that {@link #stage} puts. */
  default void prepare(MirroredTable table) throws IOException {}

  /** Puts the changed rows. This commit serves all current waiters. */
  void stage(MirroredTable table) throws IOException;

  /** Called when the staged change is durable. */
  void committed();

  /** Staging or the commit has failed; both will be tried again. */
  void failed();
}
