package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.schedule.TimeOfDay;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandbyTest {

  private static final Standby.Applied APPLIED =
      new Standby.Applied("5", Instant.EPOCH.plusSeconds(1000), null, "backup-5", 7, 5, List.of());
  private static final Standby STANDBY =
      new Standby(VolumeId.random(), "nas", "v", "").withApplied(APPLIED);

  /** Of a volume named db with 7 losses, which is backed up every hour. */
  static BackupRoot backup(String volume, long sequence, long second, String beforeLoss) {
    return new BackupRoot(
        new BackupName(volume, "" + sequence),
        "db",
        "",
        0,
        7,
        1000 * second,
        true,
        0,
        Json.MAPPER.createObjectNode(),
        BackupRoot.Access.CLOSED,
        null,
        new BackupRoot.Descent(
            sequence,
            beforeLoss,
            Json.MAPPER.valueToTree(
                List.of(new RetentionRule(Interval.parse("1h"), 1, TimeOfDay.MIDNIGHT_UTC))),
            null,
            null,
            null));
  }

  @Test
  void aRestoreComparesAllAgainAfterALoss() {
    var saved = new BackupJob.Checkpoint(0, 7, true, null, 100, PieceRanges.NONE);
    assertThat(RestoreTask.start(saved, null, 7, () -> true)).isEqualTo(saved);
    assertThat(RestoreTask.start(saved, null, 8, () -> true))
        .isEqualTo(new BackupJob.Checkpoint(0, 8, false, null, 0, PieceRanges.NONE));
  }

  @Test
  void aStandbyWithTheStampOfRelease02IsComparedWhole() {
    var stamped =
        new Standby.Applied("5", Instant.EPOCH, null, "backup-5", 0xf3e7f81d0e65L, 0, List.of());

    assertThat(RestoreTask.start(null, stamped, 0, () -> true).incremental()).isFalse();
  }

  @Test
  void aStandbyTakesNoIncrementAfterALoss() {
    assertThat(RestoreTask.start(null, APPLIED, 7, () -> true).incremental()).isTrue();
    assertThat(RestoreTask.start(null, APPLIED, 8, () -> true).incremental()).isFalse();
  }

  @Test
  void aStandbyAppliesItsBackupAgainUnlessItIsIntact() {
    assertThat(STANDBY.needs(backup("v", 5, 1000, ""), true)).isFalse();
    assertThat(STANDBY.needs(backup("v", 5, 1000, ""), false)).isTrue();
  }

  @Test
  void aStandbyFollowsDescentAndNotDates() {
    assertThat(STANDBY.needs(backup("v", 6, 1, ""), true)).isTrue();
    assertThat(STANDBY.needs(backup("v", 4, 2000, ""), false)).isFalse();
  }

  @Test
  void onlyANewerNamesakeLeavesAStandbyBehind() {
    BackupRoot own = backup("v", 5, 10, "");
    assertThat(StandbyPoller.behind(own, List.of(backup("w", 1, 9, "")), Instant.EPOCH)).isNull();
    assertThat(StandbyPoller.behind(own, List.of(backup("w", 1, 11, "")), Instant.EPOCH))
        .contains("a newer backup");
  }

  @Test
  void aStandbyIsBehindOnceItsSourcesScheduleIsOverdue() {
    BackupRoot own = backup("v", 5, 0, "");
    assertThat(StandbyPoller.behind(own, List.of(), Instant.ofEpochSecond(7200))).isNull();
    assertThat(StandbyPoller.behind(own, List.of(), Instant.ofEpochSecond(7201)))
        .contains("every 1h");
  }
}
