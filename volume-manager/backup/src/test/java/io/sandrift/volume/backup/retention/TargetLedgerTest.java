package io.sandrift.volume.backup.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.backup.format.BackupName;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The orders of events that are too rare for {@link CollectionSafetyTest} to meet in a few seeds.
 */
class TargetLedgerTest {

  private static final Instant NOW = Instant.ofEpochSecond(1);
  private static final BackupName OLD = new BackupName("volume", "old");
  private static final BackupName NEW = new BackupName("volume", "new");

  private final TargetLedger running = TargetLedger.EMPTY.register("key", "job", NEW, null, NOW);
  private final TargetLedger.User user = running.users().get("key");
  private final TargetLedger announced = running.announce("key", user, "token", NOW);

  private static TargetLedger ended(TargetLedger ledger) {
    return ledger.release(job -> true).delete(List.of(NEW));
  }

  @Test
  void aDeletedBackupBecomesNoBase() {
    TargetLedger ledger =
        TargetLedger.EMPTY.delete(List.of(OLD)).register("key", "job", NEW, OLD, NOW);

    assertThat(ledger.users().get("key").base()).isNull();
  }

  @Test
  void aBackupStaysDeletedIfItsRootMayArriveDuringTheCollection() {
    TargetLedger atStart = ended(announced);

    assertThat(atStart.confirm("token").collected(atStart).deleted()).containsExactly(NEW);
  }

  @Test
  void aBackupWithAConfirmedRootIsForgottenAfterItsCollection() {
    TargetLedger atStart = ended(announced.confirm("token"));

    assertThat(atStart.collected(atStart).deleted()).isEmpty();
  }

  @Test
  void aLeaderThatWakesAfterItsJobHasEndedWritesNoRoot() {
    assertThatThrownBy(() -> ended(running).announce("key", user, "token", NOW))
        .isInstanceOf(BackupEndedException.class);
  }

  @Test
  void aFormerLeaderDoesNotRegisterADeletedBackupAgain() {
    assertThatThrownBy(() -> ended(announced).register("key", "job", NEW, null, NOW))
        .isInstanceOf(BackupEndedException.class);
  }

  @Test
  void aNewLeaderFindsTheRegistrationOfABackupThatWasDeletedMeanwhile() {
    TargetLedger deleted = running.delete(List.of(NEW));

    assertThat(deleted.register("key", "job", NEW, null, NOW)).isEqualTo(deleted);
  }
}
