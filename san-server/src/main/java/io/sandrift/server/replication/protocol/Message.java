package io.sandrift.server.replication.protocol;

import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request of the replication protocol from one server to another. Each is answered with an {@link
 * Answer}.
 */
public sealed interface Message {

  /**
   * Asks for a lease on all partitions where the sender is primary and the receiver is secondary.
   *
   * @param process distinguishes this process of the sender from its others
   * @param heard the links that an earlier answer reported as left, and that the sender has closed
   */
  record AskLease(long process, Map<PartitionId, LinkId> heard) implements Message {}

  /** Concerns one partition. */
  sealed interface OfPartition extends Message {
    PartitionId partition();
  }

  /**
   * A primary opens a link. The receiver leaves older links, waits for their writes to complete,
   * and follows the new one.
   *
   * @param cleared the epoch that the primary's marks reach back to
   */
  record Open(
      PartitionId partition,
      LinkId link,
      long process,
      PartitionState entry,
      long cleared,
      RequestIds.Known ids)
      implements OfPartition {}

  /**
   * Names grains that a resync may not send: those in whose units the primary has nothing, and
   * those that may turn out equal. The receiver marks them, as a copy would, and tells which it
   * holds.
   */
  record Skip(PartitionId partition, LinkId link, GrainSet grains) implements OfPartition {}

  /**
   * Replicates a write.
   *
   * @param number the primary's sequence number for the write
   * @param finished all writes with smaller numbers have ended on all replicas
   * @param id identifies a request that must be executed at most once
   * @param wantsDurability whether the receiver should log it
   */
  record Write(
      PartitionId partition,
      LinkId link,
      long number,
      long finished,
      Range range,
      Content content,
      @Nullable RequestId id,
      boolean wantsDurability)
      implements OfPartition {
    public Write(
        PartitionId partition,
        LinkId link,
        long number,
        long finished,
        Range range,
        Content content,
        @Nullable RequestId id) {
      this(partition, link, number, finished, range, content, id, false);
    }
  }

  /** Travels behind a {@link DurableWrite}: the receiver syncs once it has stored that write. */
  record Sync(PartitionId partition, LinkId link, long number) implements OfPartition {}

  /** Ends a resync: the receiver syncs its replica, and records that it is in sync. */
  record Complete(PartitionId partition, LinkId link, PartitionState entry, RequestIds.Known ids)
      implements OfPartition {}

  /**
   * Asks for the sectors of a range that the receiver can still read in a view. The primary has
   * locked the range. With {@link LinkId#NONE} it asks a replica that may be out of sync.
   */
  record AskSalvage(PartitionId partition, LinkId link, Range range, long view)
      implements OfPartition {

    public boolean needsLink() {
      return !link.equals(LinkId.NONE);
    }
  }

  /** The sender has found damage in its replica, and asks the primary to repair the range. */
  record AskRepair(PartitionId partition, Range range, long view) implements OfPartition {}

  /**
   * Asks for the receiver's {@link ReplicaStorage#digestHistory}. The primary has locked the grain.
   */
  record AskHistoryDigest(PartitionId partition, LinkId link, Range grain) implements OfPartition {}

  /**
   * Asks for the receiver's {@link ReplicaStorage#digestViews}. The primary has locked the range.
   */
  record AskViewDigest(
      PartitionId partition, LinkId link, Range range, List<Long> views, boolean readsData)
      implements OfPartition {}

  /** The sender scrubs its copy, and asks the primary to compare a range in all copies. */
  record AskComparison(PartitionId partition, Range range, boolean keepsPrimary)
      implements OfPartition {}

  /**
   * A secondary asks its primary whether it is still in the in-sync set; see {@link
   * SecondaryReads}.
   *
   * @param wantsLease whether the sender can rely on its clock
   */
  record AskReadLease(PartitionId partition, LinkId link, boolean wantsLease)
      implements OfPartition {}

  /** A secondary uses no read lease of this link any more. */
  record ReturnReadLease(PartitionId partition, LinkId link) implements OfPartition {}

  /** Asks for one step of {@link ResyncMarkClearer}. */
  record Clear(PartitionId partition, LinkId link, Step step, long epoch) implements OfPartition {

    public enum Step {
      TURN,
      SYNC,
      DROP
    }
  }

  /**
   * The sender has stopped being primary, so the receiver may take over without waiting for its
   * promise to expire.
   *
   * @param isWhole whether the sender's replica equals the receiver's, and so stays in the in-sync
   *     set
   * @param hasReaders whether a third member may hold a read lease; the receiver then leaves it out
   *     only after its own promise
   */
  record Release(
      PartitionId partition, LinkId link, PartitionState entry, boolean isWhole, boolean hasReaders)
      implements OfPartition {}

  /**
   * Asks for the receiver's record of its replica. Sent by a replica that may have lost writes, or
   * that wants to become the first primary.
   */
  record AskStanding(PartitionId partition, PartitionState entry) implements OfPartition {}

  /**
   * The sender wants to take over. The receiver leaves the old primary, and reports its unfinished
   * writes.
   */
  record Settle(PartitionId partition, PartitionState entry) implements OfPartition {}
}
