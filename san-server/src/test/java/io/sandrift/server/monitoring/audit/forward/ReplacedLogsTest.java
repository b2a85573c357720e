package io.sandrift.server.monitoring.audit.forward;

import static io.sandrift.server.monitoring.audit.forward.AuditEntries.NOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.monitoring.audit.forward.ReplacedLogs.Replaced;
import io.sandrift.server.monitoring.audit.forward.ReplacedLogs.Stored;
import org.junit.jupiter.api.Test;

class ReplacedLogsTest {
  private static final Stored STARTED = Stored.NONE.with("a", "first", false, () -> NOON);

  @Test
  void aFirstStartAndARestartReplaceNothing() {
    assertThat(STARTED.with("a", "first", false, () -> NOON).replaced()).isEmpty();
  }

  @Test
  void anotherLogOfTheSameServerReplacesTheFirstOnce() {
    Stored stored =
        STARTED.with("a", "second", false, () -> NOON).with("a", "second", true, () -> NOON);

    assertThat(stored.replaced()).containsExactly(new Replaced("a", "first", NOON));
  }

  @Test
  void aServerThatIsReplacedDuringItsUpgradeIsRecorded() {
    assertThat(Stored.NONE.with("a", "second", true, () -> NOON).replaced())
        .containsExactly(new Replaced("a", "", NOON));
  }

  @Test
  void theOldestReplacementIsForgottenAtTheLimit() {
    Stored stored = STARTED;
    for (int i = 0; i <= ReplacedLogs.MAX_REPLACED; i++) {
      stored = stored.with("a", "log-" + i, true, () -> NOON);
    }

    assertThat(stored.replaced())
        .hasSize(ReplacedLogs.MAX_REPLACED)
        .startsWith(new Replaced("a", "log-0", NOON));
  }
}
