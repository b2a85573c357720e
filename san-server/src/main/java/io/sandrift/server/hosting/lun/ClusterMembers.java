package io.sandrift.server.hosting.lun;

import io.sandrift.load.membership.ServerId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lists the servers that are members of the cluster, directly from ZooKeeper and without a cache.
 * Nothing here blocks.
 */
interface ClusterMembers {

  /**
   * The members, each with its membership number: its start time, on the clock of {@link
   * LunStateStore.Entry#changedAt}. A returning server starts a new membership.
   */
  CompletableFuture<Map<ServerId, Long>> list();

  /** The number of one server's membership. */
  CompletableFuture<Optional<Long>> find(ServerId server);
}
