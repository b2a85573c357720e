package io.sandrift.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StandbyGroupTest {

  @Test
  void theMomentIsTheNewestBackupThatAllHave() {
    assertThat(
            group(standby("db", 1, 2, 3), standby("log", 1, 2), standby("web", 1))
                .promotionBackup())
        .contains(backup(2, 0));
  }

  @Test
  void aStandbyKeepsOnlyWhatCanBecomeTheMoment() {
    assertThat(group(standby("db", 1, 2, 3, 4, 5), standby("log", 1, 2)).pruned(Set.of("4")).held())
        .extracting(Standby.Applied::backup)
        .containsExactly("2", "4", "5");
  }

  @Test
  void anAgreementOutlastsThreeNewerBackupsButNotFour() {
    Standby log = standby("log", 1).agreeingOn("1");
    for (int next = 2; next <= 4; next++) {
      log = group(log.withApplied(backup(next, 0))).pruned(Set.of());
    }
    assertThat(group(log.agreeingOn("4")).promotionBackup()).contains(backup(1, 0));

    StandbyGroup later = group(group(log.withApplied(backup(5, 0))).pruned(Set.of()));

    assertThat(later.promotionBackup()).contains(backup(5, 0));
    assertThat(later.mismatch(backup(5, 0)).orElseThrow()).contains("promoted with backup 1");
  }

  @Test
  void aSnapshotFromBeforeALossIsNoMoment() {
    StandbyGroup group = group(standby("db", 1).withApplied(backup(2, 1)), standby("log", 1));

    assertThat(group.promotionBackup()).contains(backup(2, 1));
    assertThat(group.mismatch(backup(2, 1)).orElseThrow()).contains("lack backup 2");
  }

  @Test
  void aRecordOfAnEarlierReleaseLearnsOfItsGroupFromAPartner() throws IOException {
    String stored =
        new String(Json.stored(1, standby("db", 1)), UTF_8)
            .replaceAll("\"(group|earlier|agreed)\"", "\"no-$1\"");

    StandbyGroup group =
        group(Json.readStored(stored.getBytes(UTF_8), 1, Standby.class), standby("log", 2));

    assertThat(group.mismatch(group.promotionBackup().orElseThrow())).isPresent();
  }

  @Test
  void aVolumeThatWasLastBackedUpAloneWarnsOfItsGroup() {
    Standby.Applied alone =
        new Standby.Applied("2", Instant.EPOCH, null, "backup-2", 0, 2, List.of());

    assertThat(group(standby("db", 1).withApplied(alone), standby("log", 1)).mismatch(alone))
        .contains("other standbys of its group lack backup 2");
  }

  @Test
  void aPartnerWithoutTheBackupIsAnObstacle() {
    assertThat(group(standby("db", 2), standby("log", 1)).obstacle()).isPresent();
  }

  @Test
  void aPromotionWithABackupThatItLacksIsAnObstacle() {
    assertThat(group(standby("db", 2).agreeingOn("1")).obstacle()).isPresent();
  }

  @Test
  void aPartnerThatIsOnlyBehindIsNoObstacle() {
    assertThat(group(standby("db", 1, 2), standby("log", 1)).obstacle()).isEmpty();
  }

  @Test
  void aPartnerThatHasLeftTheGroupIsNoObstacle() {
    Standby.Applied alone =
        new Standby.Applied("2", Instant.EPOCH, null, "backup-2", 0, 2, List.of());

    assertThat(group(standby("db", 1).withApplied(alone), standby("log", 1)).obstacle()).isEmpty();
  }

  @Test
  void thoseThatLackTheAgreedBackupStillMatchEachOther() {
    assertThat(group(standby("db", 1, 2).agreeingOn("3"), standby("log", 1)).promotionBackup())
        .contains(backup(1, 0));
  }

  @Test
  void aFailedPartnerCatchesUpOnlyIfTheTargetWasAtFault() {
    Standby db = standby("db", 1);
    Standby cutOff = failed(Standby.UNREADABLE + "no route");

    assertThat(group(db, cutOff, failed("an object is damaged")).catchingUp())
        .containsExactly(db, cutOff);
  }

  private static Standby failed(String reason) {
    return standby("log", 1).failed(new BackupStatus.Failure(Instant.EPOCH, reason, true));
  }

  private static StandbyGroup group(Standby own, Standby... others) {
    return StandbyGroup.of(own, Stream.of(others));
  }

  private static Standby standby(String source, int... backups) {
    Standby standby = new Standby(VolumeId.random(), "nas", source, "");
    for (int number : backups) {
      standby = standby.withApplied(backup(number, 0));
    }
    return standby;
  }

  private static Standby.Applied backup(int number, long losses) {
    return new Standby.Applied(
        "" + number, Instant.EPOCH, null, "backup-" + number, losses, number, List.of("db", "log"));
  }
}
