package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import java.util.concurrent.CompletableFuture;

/**
 * What replication needs to know about splits. Two servers are split if they can't reach each
 * other, but a third or ZooKeeper reaches both. One of them then steps aside. Safe for all threads;
 * never blocks.
 */
public interface Splits {

  /** For a server that never steps aside. */
  Splits NONE =
      new Splits() {
        @Override
        public boolean standsAside() {
          return false;
        }

        @Override
        public CompletableFuture<?> beforeRemoving(ServerId server) {
          return CompletableFuture.completedFuture(null);
        }
      };

  /** Whether this server should leave its sets to the others. */
  boolean standsAside();

  /**
   * Whether this server has stepped aside for that one. Its replicas then send nothing there: over
   * a link that carries only small messages, their leases would keep the other from taking over.
   */
  default boolean hasYieldedTo(ServerId server) {
    return false;
  }

  /**
   * Completes when this server may remove another from an in-sync set. If this server is the one
   * that must step aside, it first gives the other time to remove it instead. Never fails.
   */
  CompletableFuture<?> beforeRemoving(ServerId server);
}
