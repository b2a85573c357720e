package io.sandrift.server.replication.protocol;

import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** What comes back for a {@link Message}. */
public sealed interface Answer {

  /** Answers without particulars. */
  enum Plain implements Answer {
    DONE,
    /** The link isn't the one that the receiver follows, or its epoch is over. */
    REFUSED,
    /** The receiver's store has failed. Version 0.2 also says so if it is full. */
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
   * To {@link Message.Open}.
   *
   * @param record what the disk says of the copy
   * @param marks pieces that it has changed; all that it has, if the primary's marks don't reach
   *     back far enough
   */
  record Opened(long process, ReplicaRecord record, BitSet marks) implements Answer {}

  /** To {@link Message.AskSalvage}. */
  record Salvaged(SalvagedRange salvage) implements Answer {}

  /** To {@link Message.AskHistoryDigest} and {@link Message.AskChecksumDigest}. */
  record Digested(Digest digest) implements Answer {}

  /** To {@link Message.AskComparison}. */
  record Compared(List<Difference> differences) implements Answer {}

  /** To {@link Message.AskStanding}. */
  enum Standing implements Answer {
    SURE,
    UNSURE,
    /** A disk that knows nothing of the partition. */
    NONE
  }

  /**
   * To {@link Message.Settle}.
   *
   * @param unfinished what the old primary has sent and perhaps not to everybody
   */
  record Settled(List<Range> unfinished) implements Answer {}
}
