package io.sandrift.volume.backup.retention;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.schedule.TimeOfDay;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetentionRuleTest {

  private static final RetentionRule HOURLY =
      new RetentionRule(Interval.parse("1h"), 2, TimeOfDay.MIDNIGHT_UTC);
  private static final RetentionRule DAILY =
      new RetentionRule(Interval.parse("1d"), 2, TimeOfDay.MIDNIGHT_UTC);

  private static final Instant NOW = at(100, true).taken();

  private static BackupRoot at(long hour, boolean isScheduled) {
    return at(hour, isScheduled, hour, "");
  }

  private static BackupRoot at(
      long hour, boolean isScheduled, long sequence, String beforeLoss, RetentionRule... rules) {
    return new BackupRoot(
        new BackupName("v", "" + hour),
        "db",
        "",
        0,
        0,
        Duration.ofDays(100).plusHours(hour).toMillis(),
        isScheduled,
        0,
        Json.MAPPER.createObjectNode(),
        BackupRoot.Access.CLOSED,
        null,
        new BackupRoot.Descent(
            sequence, beforeLoss, Json.MAPPER.valueToTree(rules), null, null, null));
  }

  private static List<String> kept(
      List<RetentionRule> rules, List<BackupRoot> backups, String... damaged) {
    List<BackupRoot> expired =
        RetentionRule.expired(
            rules,
            backups,
            root -> RetentionRule.of(root).orElseThrow(),
            root -> List.of(damaged).contains(root.name().id()),
            NOW);
    return backups.stream()
        .filter(root -> !expired.contains(root))
        .map(root -> root.name().id())
        .toList();
  }

  private static List<BackupRoot> hours(int count) {
    return IntStream.range(0, count).mapToObj(hour -> at(hour, true)).toList();
  }

  @Test
  void eachRuleKeepsTheFirstBackupOfItsLatestPeriods() {
    assertThat(kept(List.of(HOURLY, DAILY), hours(60))).containsExactly("24", "48", "58", "59");
  }

  @Test
  void aDayBeginsAtTheRulesTimeInItsZone() {
    RetentionRule rule =
        new RetentionRule(DAILY.every(), 2, TimeOfDay.of("02:30", "Europe/Berlin"));

    assertThat(kept(List.of(rule), hours(60))).containsExactly("26", "50", "59");
    assertThat(rule.dueAfter(Instant.parse("2026-10-25T00:30:05Z")))
        .isEqualTo("2026-10-26T01:30:00Z");
    assertThat(RetentionRule.of(at(0, true, 0, "", rule))).contains(List.of(rule));
  }

  @Test
  void aRuleThatWasStoredWithoutATimeBeginsAtMidnight() {
    ObjectNode stored = Json.MAPPER.valueToTree(DAILY);

    assertThat(Json.MAPPER.convertValue(stored.retain("every", "keep"), RetentionRule.class))
        .isEqualTo(DAILY);
  }

  @Test
  void theNewestBackupStaysThoughItIsNotTheFirstOfItsPeriod() {
    assertThat(kept(List.of(DAILY), hours(5))).containsExactly("0", "4");
  }

  @Test
  void damagedBackupsDisplaceNoGoodOnes() {
    assertThat(kept(List.of(HOURLY), hours(5), "3", "4")).containsExactly("1", "2", "3", "4");
  }

  @Test
  void backupsOfAClockThatWasAheadDisplaceNoNewOnes() {
    List<BackupRoot> backups =
        List.of(at(500, true), at(501, true), at(98, true), at(99, true), at(100, true));
    assertThat(kept(List.of(HOURLY), backups)).containsExactly("500", "501", "99", "100");
  }

  @Test
  void aUsersBackupNeverExpires() {
    assertThat(kept(List.of(HOURLY), List.of(at(0, false), at(1, true), at(2, true), at(3, true))))
        .containsExactly("0", "2", "3");
  }

  @Test
  void withoutARuleNothingExpires() {
    assertThat(kept(List.of(), hours(3))).hasSize(3);
  }

  @Test
  void theBackupMadeLastStaysThoughItsClockWasBehind() {
    assertThat(
            kept(
                List.of(HOURLY),
                List.of(at(97, true), at(98, true), at(99, true), at(3, true, 100, ""))))
        .containsExactly("98", "99", "3");
  }

  @Test
  void aLossPinsTheBackupsBeforeIt() {
    List<BackupRoot> backups =
        List.of(
            at(1, true),
            at(2, true),
            at(3, true, 3, "2"),
            at(4, true, 4, "2"),
            at(5, true, 5, "2"));
    assertThat(kept(List.of(HOURLY), backups)).containsExactly("1", "2", "4", "5");
  }

  @Test
  void anAcceptedLossPinsNothing() {
    assertThat(kept(List.of(HOURLY), List.of(at(1, true), at(2, true, 2, "1"), at(3, true))))
        .containsExactly("2", "3");
  }

  @Test
  void aReplacedRuleKeepsItsBackupsAsLongAsItWouldHave() {
    RetentionRule old = new RetentionRule(Interval.parse("1d"), 4, TimeOfDay.MIDNIGHT_UTC);
    List<BackupRoot> backups =
        List.of(
            at(0, true, 0, "", old),
            at(24, true, 24, "", old),
            at(48, true, 48, "", old),
            at(98, true, 98, "", HOURLY),
            at(99, true, 99, "", HOURLY),
            at(100, true, 100, "", HOURLY));
    // It would have made backups at 72 and 96.
    assertThat(kept(List.of(HOURLY), backups)).containsExactly("24", "48", "99", "100");
  }
}
