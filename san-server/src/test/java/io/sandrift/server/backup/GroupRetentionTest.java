package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.RelatedBackups;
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
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two volumes that are backed up together each hour, and keep one backup. */
@Tag("S11")
class GroupRetentionTest {

  private static final Volume DB = volume("db");
  private static final Volume LOG = volume("log");

  @Test
  void aBackupThatNoVolumeKeepsExpires() {
    assertThat(expired(List.of(of(DB, 1), of(DB, 2)), List.of(of(LOG, 1), of(LOG, 2))))
        .containsExactly(id(1));
  }

  @Test
  void theBackupFromBeforeOneVolumesLossStaysForAll() {
    assertThat(expired(List.of(of(DB, 1), of(DB, 2, id(1))), List.of(of(LOG, 1), of(LOG, 2))))
        .isEmpty();
  }

  @Test
  void incompleteBackupsReplaceOnlyEachOther() {
    assertThat(expired(List.of(of(DB, 1), of(DB, 2), of(DB, 3)), List.of(of(LOG, 1))))
        .containsExactly(id(2));
  }

  private static Set<String> expired(List<BackupRoot> db, List<BackupRoot> log) {
    return new GroupRetention(List.of(member(DB, db), member(LOG, log))).expired(at(9));
  }

  private static GroupRetention.Member member(Volume volume, List<BackupRoot> backups) {
    List<RetentionRule> rules =
        List.of(new RetentionRule(Interval.parse("1h"), 1, TimeOfDay.MIDNIGHT_UTC));
    BackupSchedule schedule =
        new BackupSchedule(
            "nas", BackupSchedule.Scope.CLASS, "default", rules, null, 0, at(0), false, false);
    BackupStatus status = BackupStatus.empty("nas", volume.id().toString());
    return new GroupRetention.Member(
        new BackupCoverage(volume, status, List.of(schedule)), backups);
  }

  private static BackupRoot of(Volume volume, int hour) {
    return of(volume, hour, "");
  }

  private static BackupRoot of(Volume volume, int hour, String beforeLoss) {
    RelatedBackups group =
        new RelatedBackups(List.of(DB.id().toString(), LOG.id().toString()), Map.of(), "");
    return new BackupRoot(
        new BackupName(volume.id().toString(), id(hour)),
        volume.name().value(),
        "",
        hour,
        0,
        at(hour).toEpochMilli(),
        true,
        512,
        Json.MAPPER.createObjectNode(),
        BackupRoot.Access.CLOSED,
        null,
        new BackupRoot.Descent(hour, beforeLoss, Json.MAPPER.createArrayNode(), "", null, group));
  }

  private static String id(int hour) {
    return "19700101-%02d0000-00000000".formatted(hour);
  }

  private static Instant at(int hour) {
    return Instant.EPOCH.plus(Duration.ofHours(hour));
  }

  private static Volume volume(String name) {
    return new Volume(
        VolumeId.random(), VolumeSpec.of(new VolumeName(name), 1 << 20), Instant.EPOCH, 0);
  }
}
