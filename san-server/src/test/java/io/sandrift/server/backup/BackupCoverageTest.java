package io.sandrift.server.backup;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.schedule.TimeOfDay;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
                "nas", BackupSchedule.Scope.CLASS, "default", rules, null, 0, NINE, false, false)));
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
  void aBackupThatIsQueuedLateWasDueAtTheStartOfItsPeriod() {
    assertThat(every("1h", MADE).dueSince(minutes(80))).isEqualTo("2026-12-21T10:00:00Z");
  }

  @Test
  void aBackupAfterALongPauseWasDueAnHourAgo() {
    assertThat(every("1h", MADE).dueSince(minutes(600))).isEqualTo(minutes(540));
  }

  @Test
  void aScheduleThatNamesNoVerificationVerifiesWeekly() {
    BackupCoverage verified =
        every("1h", MADE.with(new BackupStatus.Verified(NINE, Map.of(), Map.of(), null)));

    assertThat(verified.isVerificationDue(minutes(7 * 24 * 60 - 1))).isFalse();
    assertThat(verified.isVerificationDue(minutes(7 * 24 * 60))).isTrue();
  }

  @Test
  void aScheduleOfAnEarlierVersionIsVerified() throws IOException {
    ObjectNode stored = Json.MAPPER.valueToTree(saved(1, 0, false));
    stored.remove("skipsVerification");

    assertThat(Json.read(Json.bytes(stored), BackupSchedule.class).verification())
        .contains(Interval.parse("1w"));
  }

  @Test
  void theDisksOfAGuestAreOneJobAndSoAreTheVolumesOfAConsistencyGroup() {
    List<BackupCoverage> all =
        List.of(
            labelled("a", Map.of("proxmox/guest", "100")),
            labelled("b", Map.of("proxmox/guest", "101")),
            labelled("c", Map.of("proxmox/name", "vm-100-disk-1")),
            labelled("d", Map.of("consistency-group", "shop")),
            labelled("e", Map.of("consistency-group", "shop", "proxmox/guest", "101")),
            labelled("f", Map.of()),
            labelled("g", Map.of()));

    assertThat(BackupCoverage.groups(all, List.of()))
        .map(group -> group.stream().map(its -> its.volume().name().value()).collect(joining()))
        .containsExactly("ac", "b", "de", "f", "g");
  }

  @Test
  void aGroupDoesNotCrossAUsersPrefix() {
    List<BackupCoverage> all =
        Stream.of("east-a", "east-b", "west-a", "own")
            .map(name -> labelled(name, Map.of("proxmox/guest", "100")))
            .toList();

    assertThat(BackupCoverage.groups(all, List.of("east-", "west-")))
        .map(group -> group.stream().map(its -> its.volume().name().value()).collect(joining(" ")))
        .containsExactly("east-a east-b", "west-a", "own");
  }

  @Test
  void aGroupThatIsTooLargeForOneJobIsSplit() {
    List<BackupCoverage> all =
        IntStream.range(0, 65)
            .mapToObj(n -> labelled("v" + n, Map.of("consistency-group", "shop")))
            .toList();

    assertThat(BackupCoverage.groups(all, List.of())).map(List::size).containsExactly(64, 1);
  }

  @ParameterizedTest
  @CsvSource({"64, 1", "65, 65", "200, 65"})
  void onlyAGroupThatIsTooLargeAddsVolumesToThoseOfAJob(int members, int expected) {
    List<BackupCoverage> all =
        IntStream.range(0, 2 * members)
            .mapToObj(n -> labelled("v" + n, Map.of("consistency-group", "shop" + n % 2)))
            .toList();
    BackupJob job =
        BackupJob.queued(
            new BackupJob.Order(BackupJob.Kind.CREATE, "nas", "", NINE, 0, false),
            List.of(BackupJob.Part.of(all.get(all.size() - 1).volume(), null)));

    assertThat(BackupCoverage.belongingWith(job, all, List.of()))
        .hasSize(expected)
        .containsAll(job.volumes());
  }

  private static BackupCoverage labelled(String name, Map<String, String> labels) {
    VolumeSpec spec =
        new VolumeSpec(
            new VolumeName(name),
            DB.fixed(),
            DB.spec().live(),
            new Labels(labels),
            DB.spec().requested());
    Volume volume = new Volume(VolumeId.random(), spec, Instant.EPOCH, 0);
    return new BackupCoverage(
        volume, BackupStatus.empty("nas", volume.id().toString()), List.of(saved(1, 0, false)));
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
        "nas",
        BackupSchedule.Scope.CLASS,
        "default",
        rules,
        null,
        0,
        minutes(minute),
        prunes,
        false);
  }
}
