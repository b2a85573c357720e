package io.sandrift.server.replication.protocol;

import java.util.EnumSet;
import java.util.Set;

/**
 * The protocol's safety rules. For each, a known order of events loses data or returns wrong data
 * without it. A server follows all rules; the simulation turns off one at a time, and must detect
 * the fault.
 */
enum SafetyRule {
  /** A primary answers reads only while no other can have taken over. */
  READS_NEED_THE_LEASE,
  /**
   * A primary acknowledges writes only under a lease: the replicas that answered may have lost
   * power since.
   */
  ACKNOWLEDGEMENTS_NEED_THE_LEASE,
  /**
   * A read is answered in the term in which it began, because a secondary's data may still be
   * overwritten by a resync.
   */
  READS_END_WITH_THEIR_TERM,
  /** Without leases, only a renewal requested after a request arrived can confirm that request. */
  CONFIRMATIONS_ARE_YOUNGER_THAN_REQUESTS,

  /**
   * A restarted server waits for one promise period, since it can't know what its last process
   * promised.
   */
  A_NEW_PROCESS_PROMISES,
  /** An answer that renews the lease for all partitions names those that its sender has left. */
  LEASES_NAME_WHAT_WAS_LEFT,
  /** A secondary answers reads only while it can't have been taken out of the set. */
  SECONDARY_READS_NEED_A_LEASE,

  /** Otherwise a secondary shows a write that the primary doesn't have yet, and may never get. */
  SECONDARIES_READ_ONLY_FINISHED_WRITES,

  /** The same holds for a write that arrives during the read. */
  WRITES_CANCEL_SECONDARY_READS,

  /** A primary takes a secondary out of the set only once its read lease has ended. */
  READERS_STAY_IN_THE_SET,

  /** A restarted primary can't know which read leases its last process gave. */
  A_NEW_PROCESS_KEEPS_ITS_READERS,

  /** A primary that another member has replaced can't confirm that a secondary is in sync. */
  READ_LEASES_NEED_THE_OTHER_MEMBERS,

  /** Otherwise a read lease outlasts the promise of the member that takes over. */
  READ_LEASES_END_WITH_THE_PRIMARYS,

  /** ZooKeeper may make a change that drops a secondary long after it was asked to. */
  READ_LEASES_STOP_BEFORE_A_CHANGE,

  /** The primary doesn't wait for a read lease that was returned. */
  RETURNED_READ_LEASES_END,

  /** A member that takes over early keeps a silent secondary until its read lease has ended. */
  TAKEOVERS_WAIT_FOR_READERS,

  /** Otherwise two writes land in different orders on different copies. */
  OVERLAPPING_WRITES_WAIT,
  /** Otherwise a copied grain lands on top of a newer write. */
  COPIES_HOLD_THEIR_RANGE,
  /** Late messages on a closed link are refused. */
  OLDER_LINKS_ARE_REFUSED,
  /** Late messages of a replaced primary are refused. */
  OLDER_TERMS_ARE_REFUSED,
  /** Earlier store operations end before a replica becomes secondary or primary. */
  COPIES_ARE_QUIET_FIRST,
  /** Otherwise a read shows a write that no other copy has yet. */
  THE_PRIMARY_WRITES_LAST,
  /** A member that doesn't answer is out of the set before anything is acknowledged without it. */
  LOST_MEMBERS_ARE_TAKEN_OUT_FIRST,
  /** Otherwise a server behind a slow link ends with the only current copy of all that it leads. */
  A_SERVER_WITH_LATE_PEERS_DROPS_NOBODY,
  /**
   * A restarted primary takes over at a new epoch, since it can't know which writes it had in
   * flight.
   */
  A_RESTART_IS_A_TAKEOVER,

  /** A data directory restored from an older copy lacks later writes, whatever its records say. */
  OLD_DISKS_FALL_OUT_OF_SYNC,

  /** An added disk may be restored while the data directory is lost. */
  ZOOKEEPER_KNOWS_OLD_DISKS,

  /** An added disk may be restored while a recovery has dropped its counter from ZooKeeper. */
  DATA_DIRECTORIES_KNOW_OLD_DISKS,

  /**
   * Otherwise a disk whose counter nobody knows stays in sync, whatever its age and its locations.
   */
  UNCOUNTED_DISKS_ARE_OLD,

  /**
   * ZooKeeper and the data directory, restored together, name locations that moves have emptied.
   */
  DISKS_REFUSE_OLD_LOCATIONS,

  /** Size tells neither a newer copy from an older one, nor a finished move from a broken one. */
  LOCATIONS_FOLLOW_MOVE_NUMBERS,

  /** The missing disk may have the highest move number. */
  RECOVERIES_WAIT_FOR_ALL_DISKS,

  /**
   * Otherwise a disk could be restored, undetected, to a state before writes whose marks were
   * cleared.
   */
  CLEARINGS_RAISE_THE_COUNTER,

  /** A restored ZooKeeper names copies as in sync that were dropped since. */
  OLD_CATALOGS_ARE_REFUSED,

  /**
   * A server that was down when ZooKeeper was backed up can't detect that the backup was restored.
   */
  MEMBERS_ARE_CHECKED_FIRST,

  /**
   * A primary saves an entry before it acts on it. Otherwise no disk shows that it continued
   * without a member.
   */
  ENTRIES_ARE_SAVED_FIRST,

  /** A replica that doesn't answer a recovery may have continued alone. */
  RECOVERY_HEARS_ALL_REPLICAS,
  /** A grain differs as well when only the returning replica has changed it. */
  MARKS_OF_BOTH_SIDES_COUNT,
  /** A grain that an interrupted resync has copied may have changed since. */
  RESYNCS_SKIP_ONLY_EQUAL_GRAINS,
  /** A unit that the primary has freed may still have data in the resyncing replica. */
  RESYNCS_FREE_WHAT_THE_PRIMARY_LACKS,
  /** A unit that neither side of a resync has may still have data in a third replica. */
  RESYNCS_MARK_WHAT_THEY_SKIP,
  /** A replica without space isn't sent writes, so it gets their grains before its resync ends. */
  WRITES_THAT_A_RESYNC_MISSES_ARE_COPIED,
  /** A write that failed for lack of space at one copy may have reached the others. */
  REFUSED_WRITES_ARE_TAKEN_BACK,
  /** Data flushed before the resync are on the new member's disk, too. */
  RESYNCS_END_WITH_A_FLUSH,
  /** Otherwise data flushed during the addition would not be on the new member's disk. */
  FLUSHES_WAIT_FOR_ADDITIONS,
  /** Any member of the set can become primary, so its copy must be complete. */
  MEMBERS_ARE_WHOLE,
  /** ZooKeeper may have made a change whose answer was lost. */
  AN_ADDITION_COUNTS_ONCE_SENT,
  /** A replica outside the in-sync set lacks the writes that were acknowledged without it. */
  ONLY_MEMBERS_LEAD,
  /** After a failed handover, the primary may have resumed the lead and continued alone. */
  LATE_RELEASES_ARE_VOID,

  /** After a power cut a copy may lack what another one still has. */
  UNSURE_COPIES_WAIT,
  /** Otherwise a flush succeeds although writes before it were lost with the power. */
  LOSSES_ARE_COUNTED,

  /**
   * Without cached writes a power cut is no loss. But a durable command that was between its write
   * and its flush must learn of it from the epochs.
   */
  UNSURE_COPIES_LEAVE_A_GAP,

  /**
   * A clean replica becomes primary after a power cut without asking the others, so it must have
   * all writes.
   */
  COPIES_ARE_SYNCED_BEFORE_THEY_COUNT_AS_CLEAN,

  /** A write during the sync keeps the replica dirty, since the sync may have missed it. */
  A_WRITE_DURING_THE_SYNC_STAYS_DIRTY,

  /** After a failed sync the kernel drops the unwritten pages, and the next sync succeeds. */
  FAILED_SYNCS_ARE_RECORDED,
  /** A new disk is empty, whatever ZooKeeper says of its server. */
  EMPTY_DISKS_DONT_LEAD,

  /** Otherwise a new disk would count as in sync with a partition that has data. */
  THE_FIRST_PRIMARY_CLEARS_THE_BLANK_FLAG,
  /** Otherwise the first writes have one copy, although all servers run. */
  THE_FIRST_PRIMARY_WAITS_FOR_ALL_MEMBERS,
  /** Once the entry isn't blank, a member without a record can't lead. */
  BLANK_COPIES_ARE_RECORDED_FIRST,
  /** After a power cut, the ledger drops the records of a volume that the store has forgotten. */
  BLANK_COPIES_ARE_SYNCED_FIRST,
  /**
   * Orphaned data in one replica would differ from the others' zeros, and no mark would show it.
   */
  ONLY_EMPTY_COPIES_ARE_BLANK,
  /** Otherwise a volume that was never opened has no copy that may lead. */
  RECOVERIES_KEEP_ENTRIES_BLANK,

  /** A request that was in flight when its primary was replaced must not land in a later term. */
  REQUESTS_BELONG_TO_A_TERM,
  /**
   * Members confirm the term that a flush was sent to. Otherwise the flush could miss the current
   * primary.
   */
  FLUSHES_ARE_CONFIRMED,
  /** A sync that has overtaken its write, or begins while it is stored, doesn't cover it. */
  SYNCS_FOLLOW_THEIR_WRITES,
  /** A write counts as durable only if the primary and every member have synced it. */
  DURABLE_WRITES_NEED_EVERY_SYNC,
  /**
   * A resyncing replica may have ended its own sync before the write, and join the in-sync set
   * after it.
   */
  DURABLE_WRITES_NEED_A_COMPLETE_SET,

  /**
   * A write may bypass a disk's log. The write then needs a flush, whatever the other disks did.
   */
  DURABLE_WRITES_NEED_EVERY_LOG,

  /** Otherwise the primary's log replay applies a write that its host saw fail. */
  REFUSED_RECORDS_ARE_REVOKED,

  /** Otherwise a former primary's log replay applies a write long after its marks were cleared. */
  ABANDONED_RECORDS_ARE_REVOKED,
  /**
   * A write that the old primary had sent to only some members is on all or none when the next
   * primary serves.
   */
  UNFINISHED_WRITES_ARE_SETTLED,

  /**
   * If a new primary dies during the resync after its takeover, a member no longer knows which
   * ranges may differ.
   */
  ONLY_WHOLE_COPIES_SETTLE;

  /** The set of rules that a replica follows. */
  static final class Book {

    /** All rules, as servers use them. */
    static final Book ALL = new Book(EnumSet.noneOf(SafetyRule.class));

    private final Set<SafetyRule> leftOut;

    private Book(Set<SafetyRule> leftOut) {
      this.leftOut = leftOut;
    }

    static Book without(SafetyRule rule) {
      return new Book(EnumSet.of(rule));
    }

    boolean has(SafetyRule rule) {
      return !leftOut.contains(rule);
    }
  }
}
