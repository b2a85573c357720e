package io.sandrift.server.backup;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.backup.transfer.PieceRanges;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The ZooKeeper record of one volume's backups at one target: the newest backup, the last failure,
 * and the results of verifications. The target has the backups themselves, so losing this record
 * costs only time.
 *
 * @param volume the id under which the target has the backups
 * @param newest null if the cluster has made none
 * @param lastScheduled when a schedule last took one
 * @param failure of the last backup job; null if that succeeded
 * @param verification null if there was none
 * @param noted null if version 0.2 wrote this
 */
public record BackupStatus(
    String target,
    String volume,
    @Nullable Newest newest,
    @Nullable Instant lastScheduled,
    @Nullable Failure failure,
    @Nullable Verified verification,
    @Nullable Notes noted) {

  /** The newest backup. */
  public record Newest(String id, Instant taken) {}

  /**
   * A job that has failed.
   *
   * @param scheduled whether a schedule began it
   */
  public record Failure(Instant at, String reason, boolean scheduled) {}

  /**
   * Facts about the volume that are not stored in its backups.
   *
   * @param losses the volume's count of losses at its last intact backup, or as it was accepted;
   *     null if unknown
   * @param firstRules those of its backups that name no rules; null until they are noted
   * @param origin the volume that it was restored from; may be empty
   * @param doubted the backup that was running when damage was last found; may be empty
   */
  record Notes(
      @Nullable Long losses,
      @Nullable List<RetentionRule> firstRules,
      String origin,
      String doubted) {}

  /**
   * The results of verifications.
   *
   * @param at when the last one ended; null if none has
   * @param times when each backup was last read, by id
   * @param damaged the bad pieces of backups, by id
   * @param failure of the last job, if it couldn't finish
   */
  public record Verified(
      @Nullable Instant at,
      Map<String, Instant> times,
      Map<String, PieceRanges> damaged,
      @Nullable Failure failure) {

    static final Verified NEVER = new Verified(null, Map.of(), Map.of(), null);

    /** Leaves space for the rest of the status to grow. */
    private static final int MAX_BYTES = ZnodeTable.MAX_VALUE_BYTES - (16 << 10);

    boolean hasDamage() {
      return !damaged.isEmpty();
    }

    Verified retaining(Predicate<String> ids) {
      Map<String, Instant> keptTimes = new HashMap<>(times);
      Map<String, PieceRanges> keptDamage = new HashMap<>(damaged);
      keptTimes.keySet().removeIf(ids.negate());
      keptDamage.keySet().removeIf(ids.negate());
      return new Verified(at, keptTimes, keptDamage, failure);
    }

    /**
     * These results, with less detail if they are too large to be stored. Each damaged backup then
     * has one range that includes all its bad pieces, and the oldest backups lose their times.
     */
    private Verified fitted() {
      if (fits()) {
        return this;
      }
      Map<String, PieceRanges> joined = new HashMap<>(damaged);
      joined.replaceAll((id, ranges) -> ranges.joined());
      NavigableMap<String, Instant> newest = new TreeMap<>(times);
      while (!newest.isEmpty() && !new Verified(at, newest, joined, failure).fits()) {
        for (int drop = newest.size() / 4; drop >= 0; drop--) {
          newest.pollFirstEntry();
        }
      }
      return new Verified(at, newest, joined, failure);
    }

    private boolean fits() {
      return Json.bytes(this).length <= MAX_BYTES;
    }

    Verified failed(Failure latest) {
      return new Verified(at, times, damaged, latest);
    }
  }

  static String key(String target, String volume) {
    return target + "_" + volume;
  }

  static BackupStatus empty(String target, String volume) {
    return new BackupStatus(target, volume, null, null, null, null, null);
  }

  public Verified verified() {
    return verification == null ? Verified.NEVER : verification;
  }

  public PieceRanges damageOf(String backup) {
    return verified().damaged().getOrDefault(backup, PieceRanges.NONE);
  }

  BackupStatus made(Newest backup, boolean isScheduled) {
    return new BackupStatus(
        target,
        volume,
        backup,
        isScheduled ? backup.taken() : lastScheduled,
        null,
        verification,
        noted);
  }

  BackupStatus withNewest(@Nullable Newest backup) {
    return new BackupStatus(target, volume, backup, lastScheduled, failure, verification, noted);
  }

  BackupStatus failed(Failure latest) {
    return new BackupStatus(target, volume, newest, lastScheduled, latest, verification, noted);
  }

  BackupStatus with(Verified results) {
    return new BackupStatus(
        target, volume, newest, lastScheduled, failure, results.fitted(), noted);
  }

  Notes notes() {
    return noted == null ? new Notes(null, null, "", "") : noted;
  }

  private BackupStatus with(Notes notes) {
    return new BackupStatus(target, volume, newest, lastScheduled, failure, verification, notes);
  }

  /** Whether a volume with this count of losses has had one that nobody has accepted. */
  boolean hasLoss(long count) {
    Long known = notes().losses();
    return known != null && count > known;
  }

  BackupStatus accepting(long losses) {
    return with(new Notes(losses, notes().firstRules(), notes().origin(), notes().doubted()));
  }

  /** Records the loss count and the retention rules, unless they are recorded already. */
  BackupStatus adopting(long losses, List<RetentionRule> rules) {
    Notes its = notes();
    return with(
        new Notes(
            Objects.requireNonNullElse(its.losses(), losses),
            Objects.requireNonNullElse(its.firstRules(), rules),
            its.origin(),
            its.doubted()));
  }

  BackupStatus restoredFrom(String origin) {
    return with(new Notes(notes().losses(), notes().firstRules(), origin, notes().doubted()));
  }

  BackupStatus withUnverified(String backup) {
    return with(new Notes(notes().losses(), notes().firstRules(), notes().origin(), backup));
  }
}
