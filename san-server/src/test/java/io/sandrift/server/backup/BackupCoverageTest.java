package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.schedule.TimeOfDay;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupCoverageTest {

  private static final Instant NINE = Instant.parse("2026-12-21T09:00:05Z");
  private static final Volume DB =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);
  private static final BackupStatus NONE = BackupStatus.empty("nas", DB.id().toString());
  private static final BackupStatus MADE = NONE.made(new BackupStatus.Newest("a", NINE), true);

  private static BackupCoverage every(String interval, BackupStatus status) {
    List<RetentionRule> rules =
        List.of(new RetentionRule(Interval.parse(interval), 1, TimeOfDay.MIDNIGHT_UTC));
    return new BackupCoverage(
        DB,
        status,
        List.of(
            new BackupSchedule(
                "nas", BackupSchedule.Scope.CLASS, "default", rules, null, 0, NINE, false)));
  }

  private static Instant minutes(int later) {
    return NINE.plus(Duration.ofMinutes(later));
  }

  @Test
  void aBackupIsDueOnceInEachPeriod() {
    assertThat(every("1h", MADE).isBackupDue(minutes(59))).isFalse();
    assertThat(every("1h", MADE).isBackupDue(minutes(60))).isTrue();
  }

  @Test
  void aFailedBackupIsRetriedAfterAPause() {
    BackupCoverage failed = every("1h", NONE.failed(new BackupStatus.Failure(NINE, "full", true)));
    assertThat(failed.isBackupDue(minutes(4))).isFalse();
    assertThat(failed.isBackupDue(minutes(5))).isTrue();
  }

  @Test
  void aDailyBackupIsOverdueAfterThirtyHours() {
    assertThat(every("1d", MADE).isOverdue(minutes(30 * 60))).isFalse();
    assertThat(every("1d", MADE).isOverdue(minutes(30 * 60 + 1))).isTrue();
  }

  @Test
  void aFirstBackupThatNeverComesIsOverdue() {
    assertThat(every("1h", NONE).isOverdue(minutes(59))).isFalse();
    assertThat(every("1h", NONE).isOverdue(minutes(61))).isTrue();
  }

  @Test
  void aClockThatWasAheadStopsNoBackups() {
    assertThat(every("1h", MADE).isBackupDue(minutes(-600))).isTrue();
  }

  @Test
  void aFailureEndsWithItsSchedule() {
    BackupStatus failed = NONE.failed(new BackupStatus.Failure(NINE, "full", true));
    assertThat(every("1h", failed).failure(NINE)).isPresent();
    assertThat(new BackupCoverage(DB, failed, List.of()).failure(NINE)).isEmpty();
  }

  @Test
  void aUsersFailureIsShownForADay() {
    BackupCoverage failed =
        new BackupCoverage(
            DB, NONE.failed(new BackupStatus.Failure(NINE, "full", false)), List.of());
    assertThat(failed.failure(NINE.plusSeconds(86_399))).isPresent();
    assertThat(failed.failure(NINE.plusSeconds(86_400))).isEmpty();
  }

  @Test
  void aBackupFromTheFutureHidesNoOverdueOne() {
    BackupStatus future =
        NONE.made(new BackupStatus.Newest("a", NINE.plusSeconds(30_000_000)), true);
    assertThat(every("1h", future).isOverdue(NINE.plusSeconds(86_400))).isTrue();
  }

  @Test
  void savingTheSameRulesKeepsTheStartAndEndsThePruning() {
    assertThat(saved(1, 90, false).replacing(saved(1, 0, true))).isEqualTo(saved(1, 0, false));
  }

  @Test
  void otherRulesPruneNothingUnasked() {
    assertThat(saved(1, 90, false).replacing(saved(9, 0, true))).isEqualTo(saved(1, 90, false));
  }

  private static BackupSchedule saved(int keep, int minute, boolean prunes) {
    List<RetentionRule> rules =
        List.of(new RetentionRule(Interval.parse("1h"), keep, TimeOfDay.MIDNIGHT_UTC));
    return new BackupSchedule(
        "nas", BackupSchedule.Scope.CLASS, "default", rules, null, 0, minutes(minute), prunes);
  }
}
