package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.PartitionId;

/**
 * Tells replication which replicas the planner (which moves load off slow, hot and full disks)
 * considers slow, and reports the other servers' response times to the planner. It is called on the
 * {@link ReplicaLoop}, and must not block.
 */
public interface SlowReplicas {

  SlowReplicas NONE = (partition, server, others) -> false;

  /**
   * Whether another server's replica is to be kept out of the in-sync set as slow, and this
   * server's is fit to continue without it.
   *
   * @param others how many copies are in sync without it
   */
  boolean isExcludedAsSlow(PartitionId partition, ServerId server, int others);

  /**
   * Whether this server's copy, or that of the other server, is on a slow disk or behind a slow
   * link.
   */
  default boolean isEitherSlow(PartitionId partition, ServerId other) {
    return false;
  }

  /** A server that shares replicas with this one has answered, as it does four times a second. */
  default void answeredAfter(ServerId server, long nanos) {}
}
