package io.sandrift.volume.api.backups;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.snapshots.StartTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A schedule that backs volumes up to a target.
 *
 * @param verifyEvery the interval of verifications; null for none
 * @param bytesPerSecond the rate limit of each job; 0 for none
 * @param replaced the schedule that the request has just replaced
 */
public record BackupScheduleView(
    String id,
    String target,
    @JsonUnwrapped Scope scope,
    List<Rule> rules,
    @Nullable String verifyEvery,
    long bytesPerSecond,
    @Nullable BackupScheduleView replaced) {

  /** The volumes that a schedule covers. Exactly one component is set. */
  public record Scope(
      @Nullable String volume, @Nullable String serviceClass, @Nullable String label) {}

  /**
   * How often backups are made, and how many of them stay.
   *
   * @param start null for midnight UTC
   */
  public record Rule(String every, long keep, @JsonUnwrapped @Nullable StartTime start) {}

  public BackupScheduleView replacing(BackupScheduleView earlier) {
    return new BackupScheduleView(id, target, scope, rules, verifyEvery, bytesPerSecond, earlier);
  }
}
