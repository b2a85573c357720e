package io.sandrift.server.backup;

import io.sandrift.volume.backup.transfer.PieceRanges;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster remembers of one volume's backups at one target. The target has the backups
 * themselves, so losing this costs only time.
 *
 * @param volume the id under which the target has the backups
 * @param newest null if the cluster has made none
 * @param lastScheduled when a schedule last took one
 * @param failure of the last backup job; null if that succeeded
 * @param verification null if there was none
 */
public record BackupStatus(
    String target,
    String volume,
    @Nullable Newest newest,
    @Nullable Instant lastScheduled,
    @Nullable Failure failure,
    @Nullable Verified verification) {

  /** The newest backup. */
  public record Newest(String id, Instant taken) {}

  /** A job that has failed. */
  public record Failure(Instant at, String reason) {}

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

    boolean hasDamage() {
      return !damaged.isEmpty();
    }

    Verified retaining(Set<String> ids) {
      Map<String, Instant> keptTimes = new HashMap<>(times);
      Map<String, PieceRanges> keptDamage = new HashMap<>(damaged);
      keptTimes.keySet().retainAll(ids);
      keptDamage.keySet().retainAll(ids);
      return new Verified(at, keptTimes, keptDamage, failure);
    }

    Verified failed(Failure latest) {
      return new Verified(at, times, damaged, latest);
    }
  }

  static String key(String target, String volume) {
    return target + "_" + volume;
  }

  static BackupStatus empty(String target, String volume) {
    return new BackupStatus(target, volume, null, null, null, null);
  }

  public Verified verified() {
    return verification == null ? Verified.NEVER : verification;
  }

  public PieceRanges damageOf(String backup) {
    return verified().damaged().getOrDefault(backup, PieceRanges.NONE);
  }

  BackupStatus made(Newest backup, boolean isScheduled) {
    return new BackupStatus(
        target, volume, backup, isScheduled ? backup.taken() : lastScheduled, null, verification);
  }

  BackupStatus withNewest(@Nullable Newest backup) {
    return new BackupStatus(target, volume, backup, lastScheduled, failure, verification);
  }

  BackupStatus failed(Failure latest) {
    return new BackupStatus(target, volume, newest, lastScheduled, latest, verification);
  }

  BackupStatus with(Verified results) {
    return new BackupStatus(target, volume, newest, lastScheduled, failure, results);
  }
}
