package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.schedule.Interval;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The largest records of the backup service, in a real ZooKeeper. */
@Tag("S11")
@AtLimit("intervals of a backup schedule")
class BackupLimitsTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final String TARGET = Longest.name(0);
  private static final String VOLUME = VolumeId.random().toString();
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00.123456789Z");
  private static final long PIECES = PieceRanges.piecesIn(64L << 40);

  private final BackupTables tables = BackupTables.of(ENSEMBLE.client());

  /** The backups that a schedule keeps if no two of its intervals share one. */
  private final List<String> kept =
      IntStream.range(0, 8 * RetentionRule.MAX_KEPT)
          .mapToObj(hours -> BackupName.newId(NOW.minus(Duration.ofHours(hours))))
          .toList();

  @Test
  void aNinthIntervalIsRefused() {
    tables.schedules().put("full", schedule(8));

    assertThat(tables.schedules().read("full")).contains(schedule(8));
    assertThatThrownBy(() -> schedule(9)).hasMessageContaining("1 to 8 intervals");
  }

  @Test
  void theVerificationOfEveryKeptBackupIsRecorded() {
    BackupStatus.Verified results = verified(Map.of());

    assertThat(stored(results)).isEqualTo(results);
  }

  @Test
  void theDamageOfAFewBackupsIsRecordedExactly() {
    BackupStatus.Verified results = verified(Map.of(kept.get(0), scatteredDamage()));

    assertThat(stored(results)).isEqualTo(results);
  }

  /** Backups share their pieces, so one bad disk of the target damages all of them. */
  @Test
  @Tag("long")
  void damageThatEveryKeptBackupSharesIsRecordedForEach() {
    PieceRanges damage = scatteredDamage();

    BackupStatus.Verified results =
        stored(verified(kept.stream().collect(Collectors.toMap(id -> id, id -> damage))));

    assertThat(results.damaged().keySet()).isEqualTo(Set.copyOf(kept));
    assertThat(results.damaged().values())
        .allMatch(its -> damage.ranges().stream().allMatch(bad -> its.contains(bad.first())));
    assertThat(results.times()).containsKey(kept.get(0));
  }

  private BackupStatus.Verified verified(Map<String, PieceRanges> damaged) {
    return new BackupStatus.Verified(
        NOW, kept.stream().collect(Collectors.toMap(id -> id, id -> NOW)), damaged, null);
  }

  private BackupStatus.Verified stored(BackupStatus.Verified results) {
    tables.changeStatus(TARGET, VOLUME, status -> status.with(results));
    return tables.status(TARGET, VOLUME).verified();
  }

  private static PieceRanges scatteredDamage() {
    PieceRanges damage = PieceRanges.NONE;
    for (int i = 1; i <= 32; i++) {
      damage = damage.with(PIECES - 2L * i, PIECES - 2L * i + 1);
    }
    return damage;
  }

  private static BackupSchedule schedule(int intervals) {
    List<RetentionRule> rules =
        IntStream.rangeClosed(1, intervals)
            .mapToObj(
                days -> new RetentionRule(Interval.parse(days + "d"), RetentionRule.MAX_KEPT, null))
            .toList();
    return new BackupSchedule(
        TARGET, BackupSchedule.Scope.VOLUME, VOLUME, rules, null, 0, NOW, false, false);
  }
}
