package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.PartitionId;

/** What replicas and the planner tell each other. Called in the replicas' turns; must not block. */
public interface SlowCopies {

  SlowCopies NONE = (partition, server, others) -> false;

  /**
   * Whether another server's copy is aside, and this server's is fit to go on without it.
   *
   * @param others how many copies are in sync without it
   */
  boolean isAside(PartitionId partition, ServerId server, int others);

  /** Whether this server's copy, or that of the other server, is on a slow part. */
  default boolean isEitherSlow(PartitionId partition, ServerId other) {
    return false;
  }

  /** A server that shares replicas with this one has answered, as it does four times a second. */
  default void answeredAfter(ServerId server, long nanos) {}
}
