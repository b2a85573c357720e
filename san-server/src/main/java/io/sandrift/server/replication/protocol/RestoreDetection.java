package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionState;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The rules that detect a data directory, a disk or a ZooKeeper catalog that was restored from an
 * older backup, and so lacks later writes. They do no I/O.
 *
 * <p>Each server keeps a counter on its disk and in ZooKeeper, and raises both together. The side
 * with the lower value was restored. Each added disk has such a counter too, whose value is also
 * saved in the data directory.
 */
public final class RestoreDetection {
  /** The rules that servers use. */
  public static final RestoreDetection RULES = new RestoreDetection(SafetyRule.Book.ALL);

  /** The record of a copy of unknown age. The next resync compares all its grains. */
  public static final ReplicaRecord OLD_COPY = new ReplicaRecord(1, Long.MAX_VALUE, true);

  /**
   * A recovery adds this to epochs and counters, so that they exceed any value that an absent
   * server has saved.
   */
  public static final long RECOVERY_INCREMENT = 1_000_000;

  /** No counter reaches this value, so a disk that is expected to have it is old. */
  public static final long UNREACHABLE = Long.MAX_VALUE;

  /** Like {@link #RECOVERY_INCREMENT}, for a partition's count of data losses. */
  private static final long RECOVERY_LOSS_INCREMENT = 1000;

  /** The result of comparing a server's disk with ZooKeeper. */
  public enum Age {
    CURRENT,
    OLD_DISK,
    OLD_CATALOG
  }

  private final SafetyRule.Book rules;

  RestoreDetection(SafetyRule.Book rules) {
    this.rules = rules;
  }

  /**
   * Compares the counter on a server's disk with the one in ZooKeeper.
   *
   * @param confirmed the last value that ZooKeeper confirmed, according to the disk
   * @param sent the last value sent to ZooKeeper; it is saved on the disk before it is sent
   */
  public Age compareCounters(long confirmed, long sent, long inZooKeeper) {
    if (inZooKeeper < confirmed && rules.has(SafetyRule.OLD_CATALOGS_ARE_REFUSED)) {
      return Age.OLD_CATALOG;
    }
    return inZooKeeper > sent && rules.has(SafetyRule.OLD_DISKS_FALL_OUT_OF_SYNC)
        ? Age.OLD_DISK
        : Age.CURRENT;
  }

  /**
   * Compares an added disk's counter with the values that were noted after it was raised.
   *
   * @param confirmed what ZooKeeper had when the disk's value was written
   * @param inZooKeeper empty after a recovery of the catalog
   */
  public Age compareDisk(long value, long confirmed, OptionalLong inZooKeeper, long inDirectory) {
    if (inZooKeeper.isPresent()
        && confirmed > Math.max(inZooKeeper.getAsLong(), inDirectory)
        && rules.has(SafetyRule.DISKS_REFUSE_OLD_LOCATIONS)) {
      return Age.OLD_CATALOG;
    }
    boolean isOld =
        (value < inZooKeeper.orElse(0) && rules.has(SafetyRule.ZOOKEEPER_KNOWS_OLD_DISKS))
            || (value < inDirectory && rules.has(SafetyRule.DATA_DIRECTORIES_KNOW_OLD_DISKS));
    return isOld ? Age.OLD_DISK : Age.CURRENT;
  }

  /**
   * Whether an added disk counts as restored when its server's data directory was restored, and so
   * can't confirm the disk's counter.
   */
  public boolean distrusts(OptionalLong inZooKeeper) {
    return inZooKeeper.isEmpty() && rules.has(SafetyRule.UNCOUNTED_DISKS_ARE_OLD);
  }

  /** Compares a number that only rises in ZooKeeper with the value that a server has saved. */
  public boolean isBehind(long inZooKeeper, long saved) {
    return inZooKeeper < saved && rules.has(SafetyRule.OLD_CATALOGS_ARE_REFUSED);
  }

  /**
   * Returns the entry with a server's outdated replica removed from the in-sync set, if it is in
   * it. If no other is left, that counts as a loss.
   */
  public PartitionState withoutOldCopy(PartitionState entry, ServerId server) {
    if (!entry.inSync().contains(server)) {
      return entry;
    }
    if (entry.inSync().size() > 1) {
      return blankLike(entry, entry.without(Set.of(server)));
    }
    ServerId missing = MissingDisk.of(server);
    return new PartitionState(
            entry.epoch() + 1,
            Stream.concat(entry.replicas().stream(), Stream.of(missing)).distinct().toList(),
            List.of(missing))
        .withMoreLosses(1);
  }

  /**
   * Whether a lineage may be opened and its in-sync sets changed. A stale server agrees with a
   * stale catalog, so its own check is not enough.
   *
   * @param members the servers that hold the lineage
   * @param cluster all servers
   * @param isChecked whether a server has compared its disk with this ZooKeeper, and agrees
   */
  public boolean mayServe(
      Collection<ServerId> members, Collection<ServerId> cluster, Predicate<ServerId> isChecked) {
    return members.stream().allMatch(isChecked)
        || 2 * cluster.stream().filter(isChecked).count() > cluster.size()
        || !rules.has(SafetyRule.MEMBERS_ARE_CHECKED_FIRST);
  }

  /**
   * Whether no write can have been acknowledged under an entry newer than {@code newest}, the
   * newest that the answering servers have saved. A later primary would be one of its replicas, and
   * would have saved the next entry before it served.
   */
  public boolean isDecided(PartitionState newest, Set<ServerId> answering) {
    return answering.containsAll(MissingDisk.without(newest.replicas()))
        || !rules.has(SafetyRule.RECOVERY_HEARS_ALL_REPLICAS);
  }

  /**
   * Returns the entry for a rebuilt catalog. Servers that didn't answer leave the in-sync set,
   * unless that would empty it. If they may have continued alone, that counts as a loss.
   */
  public PartitionState recovered(PartitionState newest, Set<ServerId> answering) {
    List<ServerId> set = newest.inSync().stream().filter(answering::contains).toList();
    PartitionState recovered =
        new PartitionState(
            newest.epoch() + RECOVERY_INCREMENT,
            newest.replicas(),
            set.isEmpty() ? newest.inSync() : set);
    if (!isDecided(newest, answering)) {
      return afterDroppedHistory(recovered);
    }
    // Only a primary must save the entry before writes. So if one server is missing, the others
    // may have data although they last saved a blank entry.
    return answering.containsAll(newest.replicas()) ? blankLike(newest, recovered) : recovered;
  }

  /** Counts the loss of a history that a recovery drops, and any losses that it may have had. */
  public PartitionState afterDroppedHistory(PartitionState entry) {
    return entry.withMoreLosses(RECOVERY_LOSS_INCREMENT);
  }

  /**
   * Keeps a blank entry blank: its remaining members may have no record, and otherwise couldn't
   * become primary.
   */
  private PartitionState blankLike(PartitionState before, PartitionState after) {
    return before.isBlank() && rules.has(SafetyRule.RECOVERIES_KEEP_ENTRIES_BLANK)
        ? after.blank()
        : after;
  }
}
