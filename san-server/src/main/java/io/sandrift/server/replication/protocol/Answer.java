package io.sandrift.server.replication.protocol;

import java.util.List;
import java.util.Map;

/** The response to a {@link Message} of the replication protocol. */
public sealed interface Answer {

  /** Answers that carry no data. */
  enum Plain implements Answer {
    DONE,
    /** A write that wants durability is stored, and needs no sync. */
    DURABLE,
    /** The receiver doesn't follow this link, the epoch is outdated, or it can't do this now. */
    REFUSED,
    /** The receiver is still waiting to open the volume; retry. */
    OPENING,
    /** The receiver's store has failed. */
    FAILED,
    /** The receiver has no space for a write. */
    FULL,
    /** The connection has broken; the message may have arrived. */
    LOST
  }

  /**
   * Answers {@link Message.AskLease} with a lease on all partitions where the receiver follows the
   * sender.
   *
   * @param process distinguishes this process of the answering server from its others
   * @param left the links that it has left, until the primary has confirmed that
   */
  record Granted(long process, Map<PartitionId, LinkId> left) implements Answer {}

  /**
   * Answers {@link Message.Open}.
   *
   * @param record the receiver's persistent replica state
   * @param marks the grains that the receiver has changed; also all its allocated grains, if the
   *     primary's marks don't reach back far enough
   */
  record Opened(long process, ReplicaRecord record, GrainSet marks) implements Answer {}

  /** Answers {@link Message.Skip} with those of its grains in which the receiver may have data. */
  record Held(GrainSet grains) implements Answer {}

  /**
   * Answers {@link Message.AskReadLease}: the asker has every write that was acknowledged so far.
   *
   * @param nanos for how long that stays so, counted from the request; may be 0
   * @param finished all writes with smaller numbers have ended on all replicas
   */
  record ReadLease(long nanos, long finished) implements Answer {}

  /**
   * Answers {@link Message.AskSalvage}.
   *
   * @param record the receiver's persistent replica state
   * @param isMarked whether it has marked the range's grain
   */
  record Salvaged(SalvagedRange salvage, ReplicaRecord record, boolean isMarked)
      implements Answer {}

  /** Answers {@link Message.AskHistoryDigest} and {@link Message.AskViewDigest}. */
  record Digested(Digest digest) implements Answer {}

  /** Answers {@link Message.AskComparison}. */
  record Compared(List<Difference> differences) implements Answer {}

  /**
   * Answers {@link Message.AskStanding}: whether the receiver surely has all acknowledged writes.
   */
  enum Standing implements Answer {
    SURE,
    UNSURE,
    /** The receiver has no usable record of the partition, as on a new disk. */
    NONE
  }

  /**
   * Answers {@link Message.Settle}.
   *
   * @param unfinished the ranges of the old primary's writes that may not have reached all replicas
   */
  record Settled(List<Range> unfinished) implements Answer {}
}
