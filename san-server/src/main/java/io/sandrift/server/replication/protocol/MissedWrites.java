package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.CutOffReplicas.Fact;
import io.sandrift.server.replication.protocol.SalvagedRange.Unchanged;
import io.sandrift.server.store.checksum.Recency;
import io.sandrift.volume.partition.PartitionState;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks, at the primary, which blocks were written since each out-of-sync replica left the in-sync
 * set. A repair uses this to prove that such a replica's block is still current.
 *
 * <p>The resync bitmap is too coarse for that: it works by grains, and includes the writes of a
 * replica's last minute in sync. This record is exact. It covers the replicas that fell out of sync
 * during this primary's term or with its takeover, and is discarded when the term ends. What it
 * shows is therefore stored: at once for the whole partition, as the {@link CutOffReplicas}, and
 * then {@linkplain SalvagedRange#withhold with each unverified block}.
 */
final class MissedWrites {

  /** A block of the primary's replica. */
  record Block(long offset, Unchanged unchanged) {}

  private final Replica replica;
  private final Map<ServerId, ChangedBlocks> missed = new HashMap<>();

  /**
   * @param replaced the set before the takeover
   */
  MissedWrites(Replica replica, List<ServerId> replaced) {
    this.replica = replica;
    follow(replaced, replica.entry());
  }

  /** To be called before any write is acknowledged under the new entry. */
  void follow(List<ServerId> setBefore, PartitionState entry) {
    setBefore.forEach(server -> missed.put(server, new ChangedBlocks()));
    missed.keySet().removeAll(entry.inSync());
    missed.keySet().retainAll(entry.replicas());
  }

  /**
   * Returns what a replica's record is to say once these servers are out of sync too.
   *
   * @param haveAllWrites false if a write in flight may not have reached them
   */
  static CutOffReplicas cutOff(Replica replica, List<ServerId> removed, boolean haveAllWrites) {
    PartitionState entry = replica.entry();
    CutOffReplicas known =
        replica
            .copy()
            .record()
            .cutOff()
            .only(entry.replicas().stream().filter(entry::isBehind).toList());
    ReplicaStorage store = replica.store();
    // Otherwise the marks show as much.
    boolean isNeeded =
        !removed.isEmpty()
            && (replica.copy().record().isUnsure()
                || store.mayHaveUnverified()
                || !store.marks().isEmpty());
    Set<Fact> facts = EnumSet.of(Fact.HAS_ALL_BEFORE_POWER_CUT);
    if (haveAllWrites) {
      facts.add(Fact.HAS_MISSED_NOTHING);
    }
    return known.with(removed, isNeeded ? facts : Set.of());
  }

  /** To be called when a write ends, before its range is released. */
  void add(Range range) {
    for (ChangedBlocks blocks : missed.values()) {
      blocks.add(range);
    }
  }

  /** Whether it knows something that the next term wouldn't. */
  boolean coversAnyReplica() {
    return !missed.isEmpty();
  }

  /**
   * Whether the {@link #recency} of a server's block could be known, once that server answers.
   * Otherwise its answer could change nothing, and no repair needs to wait for it.
   */
  boolean mayBeCurrent(ServerId server, Block block, List<Answer.Salvaged> members) {
    return isCurrent(server, block)
        || !isMarked(block)
        || members.stream().anyMatch(member -> !member.isMarked());
  }

  /** Whether this term or an earlier one shows that a server has missed no write to a block. */
  boolean isCurrent(ServerId server, Block block) {
    return hasMissedNothing(server, block) || isRecordedAsCurrent(server, block);
  }

  private boolean isRecordedAsCurrent(ServerId server, Block block) {
    return switch (block.unchanged) {
      case SINCE_ALL_WERE_IN_SYNC -> true;
      case SINCE_POWER_CUT -> isRecorded(Fact.HAS_ALL_BEFORE_POWER_CUT, server);
      case UNKNOWN -> isRecorded(Fact.HAS_MISSED_NOTHING, server);
    };
  }

  private boolean isRecorded(Fact fact, ServerId server) {
    return replica.copy().record().cutOff().holds(fact, server);
  }

  /**
   * Whether this term shows that a server has missed no write to a block. The block's checksum
   * still shows that when the record has overflowed, or has a write to another view of it.
   */
  private boolean hasMissedNothing(ServerId server, Block block) {
    ChangedBlocks blocks = missed.get(server);
    return blocks != null
        && (block.unchanged != Unchanged.UNKNOWN || !blocks.mayContain(block.offset));
  }

  private boolean isMarked(Block block) {
    return replica.store().isMarked(replica.store().grainAt(block.offset));
  }

  /**
   * Returns how recent an out-of-sync server's block provably is, given what that server has
   * reported about the block's grain.
   *
   * @param members what the other replicas in sync have said; a rebuilt primary has marked
   *     everything
   */
  Recency recency(
      ServerId server, Answer.Salvaged said, Block block, List<Answer.Salvaged> members) {
    ReplicaRecord record = said.record();
    if (record.isNone() || record.isOfUnknownAge()) {
      return Recency.UNKNOWN;
    }
    boolean hasMissedNothing = hasMissedNothing(server, block);
    boolean isUnmarkedInSet =
        provesUnchanged(replica.copy().record(), isMarked(block), record)
            || members.stream()
                .anyMatch(member -> provesUnchanged(member.record(), member.isMarked(), record));
    if (!said.isMarked() && (hasMissedNothing || isUnmarkedInSet)) {
      return Recency.SAME;
    }
    if (!hasMissedNothing) {
      boolean wasCurrent =
          isRecordedAsCurrent(server, block)
              && record.isCoveredBy(replica.copy().record().cleared());
      if (!wasCurrent) {
        return Recency.UNKNOWN;
      }
    }
    return record.isUnsure() && !isRecorded(Fact.MAY_LOSE_UNFLUSHED, server)
        ? Recency.FLUSHED
        : Recency.ACKNOWLEDGED;
  }

  /** Whether a member's marks show that it hasn't changed a grain since it equalled the other's. */
  private static boolean provesUnchanged(
      ReplicaRecord member, boolean isMarked, ReplicaRecord other) {
    return !isMarked && other.isCoveredBy(member.cleared()) && member.isCoveredBy(other.cleared());
  }
}
