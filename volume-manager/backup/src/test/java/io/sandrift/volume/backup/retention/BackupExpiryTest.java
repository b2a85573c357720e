package io.sandrift.volume.backup.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.RelatedBackups;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackupExpiryTest {

  private static final Instant LIMIT = Instant.ofEpochMilli(100);
  private static final BackupExpiry SCHEDULED = new BackupExpiry(LIMIT, false);
  private static final BackupExpiry ALL = new BackupExpiry(LIMIT, true);

  private static BackupRoot backup(
      String volume, long takenMillis, boolean isScheduled, String... group) {
    return new BackupRoot(
        new BackupName(volume, "at-" + takenMillis),
        volume,
        "",
        1,
        0,
        takenMillis,
        isScheduled,
        0,
        Json.MAPPER.createObjectNode(),
        BackupRoot.Access.CLOSED,
        null,
        new BackupRoot.Descent(
            1,
            "",
            Json.MAPPER.createArrayNode(),
            null,
            null,
            new RelatedBackups(List.of(group), Map.of(), "")));
  }

  private static Set<BackupName> names(BackupRoot... roots) {
    return Stream.of(roots).map(BackupRoot::name).collect(Collectors.toSet());
  }

  private static List<BackupRoot> expired(BackupExpiry expiry, BackupRoot... roots) {
    return expiry.expired(List.of(roots), names(roots), any -> false);
  }

  @Test
  void aVolumeWithARecentBackupKeepsItsOldOnesToo() {
    BackupRoot old = backup("old", 99, true);

    assertThat(expired(SCHEDULED, old, backup("db", 1, true), backup("db", 100, false)))
        .containsExactly(old);
  }

  @Test
  void aManualBackupExpiresOnlyOnRequest() {
    BackupRoot manual = backup("db", 1, false);

    assertThat(expired(SCHEDULED, manual)).isEmpty();
    assertThat(expired(ALL, manual)).containsExactly(manual);
  }

  @Test
  void aLockedBackupStays() {
    BackupRoot locked = backup("db", 1, true);

    assertThat(ALL.expired(List.of(locked), names(locked), any -> true)).isEmpty();
  }

  @Test
  void aGroupExpiresOnlyAsAWhole() {
    BackupRoot db = backup("db", 1, false, "db", "log");
    BackupRoot log = backup("log", 1, false, "db", "log");

    assertThat(ALL.expired(List.of(log), names(db, log), any -> false)).isEmpty();
    assertThat(expired(ALL, db, log)).containsExactly(db, log);
  }
}
