package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The next action that a partition's primary takes to bring the partition's replicas to where they
 * belong, as decided by {@link ReplicaPolicy}.
 */
public sealed interface PlacementStep {

  /** Do nothing until the entry, the servers or the requested placement change. */
  record Rest() implements PlacementStep {}

  /** Do nothing yet, but check again later. */
  record Wait() implements PlacementStep {}

  /** Hands the primary role to another in-sync replica. */
  record HandOver(ServerId to) implements PlacementStep {}

  /** Drops replicas, or changes their order. Copies nothing. */
  record Arrange(List<ServerId> replicas) implements PlacementStep {}

  /**
   * Makes a new replica.
   *
   * @param candidates at least one, the best first; the first candidate with enough free space gets
   *     the replica
   * @param place the new replica's index among the replicas; the replica at that index goes to the
   *     tail
   */
  record Build(Cause cause, List<ServerId> candidates, int place) implements PlacementStep {

    /** Returns the replicas, including the new replica. */
    public List<ServerId> replicas(PartitionState entry, ServerId chosen) {
      List<ServerId> replicas = new ArrayList<>(entry.replicas());
      replicas.add(chosen);
      Collections.swap(replicas, place, replicas.size() - 1);
      return replicas;
    }
  }

  /** Why a replica is made. */
  enum Cause {
    /** Another replica is lost. */
    REBUILD,
    /** The volume asks for more replicas. */
    GROWTH,
    /** A plan moves a replica. */
    PLAN,
    /** Two replicas are in one zone. */
    ZONE;

    /** Whether the partition lacks a replica until the new replica is built. */
    public boolean isUrgent() {
      return this == REBUILD || this == GROWTH;
    }
  }
}
