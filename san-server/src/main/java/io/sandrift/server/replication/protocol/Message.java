package io.sandrift.server.replication.protocol;

import io.sandrift.volume.partition.PartitionEntry;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message between servers about replicas. Each is answered with an {@link Answer}. */
public sealed interface Message {

  /**
   * Asks for a lease on all partitions that the sender leads and the other one follows.
   *
   * @param process tells this process of the sender from others
   * @param heard the links that an earlier answer named as left, and that the sender has given up
   */
  record AskLease(long process, Map<PartitionId, LinkId> heard) implements Message {}

  /** Concerns one partition. */
  sealed interface OfPartition extends Message {
    PartitionId partition();
  }

  /**
   * A primary opens a link: the receiver shuts older ones, ends what they brought, and follows.
   *
   * @param cleared the epoch that the primary's marks reach back to
   */
  record Open(
      PartitionId partition,
      LinkId link,
      long process,
      PartitionEntry entry,
      long cleared,
      RequestIds.Known ids)
      implements OfPartition {}

  /**
   * @param number counts the leader's writes
   * @param finished all writes with smaller numbers have ended everywhere
   * @param id of a request that may be carried out only once
   */
  record Write(
      PartitionId partition,
      LinkId link,
      long number,
      long finished,
      Range range,
      Content content,
      @Nullable RequestId id)
      implements OfPartition {}

  /** The receiver's copy is whole: it makes it durable, and records that it was in sync. */
  record Complete(PartitionId partition, LinkId link, PartitionEntry entry, RequestIds.Known ids)
      implements OfPartition {}

  /** Asks whether the receiver still follows. Only earlier builds send it, instead of a renewal. */
  record Confirm(PartitionId partition, LinkId link) implements OfPartition {}

  /**
   * The primary holds the range, and asks what the receiver can read of it in the view of that
   * number.
   */
  record AskSalvage(PartitionId partition, LinkId link, Range range, long view)
      implements OfPartition {}

  /** The sender has found damage in its replica, and asks the primary to repair the range. */
  record AskMending(PartitionId partition, Range range, long view) implements OfPartition {}

  /** The primary holds the piece, and asks for the receiver's {@link LocalCopy#digestHistory}. */
  record AskHistoryDigest(PartitionId partition, LinkId link, Range piece) implements OfPartition {}

  /** The primary holds the range, and asks for the receiver's {@link LocalCopy#digestChecksums}. */
  record AskChecksumDigest(PartitionId partition, LinkId link, Range range, List<Long> views)
      implements OfPartition {}

  /** The sender scrubs its copy, and asks the primary to compare a range in all copies. */
  record AskComparison(PartitionId partition, Range range) implements OfPartition {}

  /** The marks are cleared, one step after the other. */
  record Clear(PartitionId partition, LinkId link, Step step, long epoch) implements OfPartition {

    public enum Step {
      TURN,
      SYNC,
      DROP
    }
  }

  /**
   * The sender leads no longer, and the receiver needn't wait for its promise to end.
   *
   * @param isWhole whether the sender's copy is equal to the receiver's, so that it stays in the
   *     set
   */
  record Release(PartitionId partition, LinkId link, PartitionEntry entry, boolean isWhole)
      implements OfPartition {}

  /**
   * Asks for the receiver's record of its replica. Sent by a replica that may have lost writes, or
   * that wants to become the first primary.
   */
  record AskStanding(PartitionId partition, PartitionEntry entry) implements OfPartition {}

  /**
   * The sender wants to take over: the receiver leaves the old primary, and says what is
   * unfinished.
   */
  record Settle(PartitionId partition, PartitionEntry entry) implements OfPartition {}
}
