package io.sandrift.server.iscsi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class MarkRulesTest {
  private static final VolumeName DB = new VolumeName("db");
  private static final SnapshotName PLAIN = new SnapshotName(DB, "monday");
  private static final SnapshotName OF_IMPORT = new SnapshotName(DB, "a.backup-0123456789abcdef");

  @Test
  void noSnapshotIsTakenOnceARestoreHasClosedTheVolume() {
    for (String id : List.of("closing-1", "restore-1")) {
      assertThatThrownBy(() -> MarkRules.requireSnapshotAllowed(OF_IMPORT, Optional.of(mark(id))))
          .hasMessageContaining("restored");
    }
  }

  @Test
  void anImportAllowsOnlyItsOwnSnapshot() {
    MarkRules.requireSnapshotAllowed(OF_IMPORT, Optional.of(mark("1")));

    assertThatThrownBy(() -> MarkRules.requireSnapshotAllowed(PLAIN, Optional.of(mark("1"))))
        .hasMessageContaining("--give-up");
  }

  @ParameterizedTest
  @CsvSource({
    "1, COPY SNAPSHOT",
    "closing-1, COPY SNAPSHOT",
    "restore-1, COPY SNAPSHOT OVERWRITE",
    "standby, COPY OVERWRITE ABANDON",
    "mirror, COPY SNAPSHOT OVERWRITE ABANDON MANAGE"
  })
  void eachKindOfMarkRefusesItsActions(String id, String refused) {
    assertThat(
            Stream.of(MarkRules.Action.values())
                .filter(action -> MarkRules.refusal(DB, mark(id), action).isPresent())
                .map(Enum::name))
        .containsExactly(refused.split(" "));
  }

  @ParameterizedTest
  @CsvSource({"1, WRITE", "restore-1, WRITE", "standby, READ", "mirror, NONE"})
  void noPassWritesToAStandby(String id, MarkRules.Access access) {
    assertThat(MarkRules.access(mark(id), "iqn.2026-01.test:pass", true)).isEqualTo(access);
    assertThat(MarkRules.access(mark(id), "iqn.2026-01.test:host", false))
        .isEqualTo(MarkRules.Access.NONE);
  }

  private static ImportMark mark(String id) {
    return new ImportMark(id, DB, "a backup", Instant.EPOCH, "", 0);
  }
}
