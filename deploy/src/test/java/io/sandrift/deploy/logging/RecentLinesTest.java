package io.sandrift.deploy.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import org.junit.jupiter.api.Test;

class RecentLinesTest {
  private final RecentLines lines = new RecentLines();

  private void log(String message) {
    lines.append(
        new LoggingEvent(
            "", new LoggerContext().getLogger("a.B"), Level.INFO, message, null, null));
  }

  @Test
  void theOldestEntriesGiveWay() throws Exception {
    for (int i = 0; i < 200; i++) {
      log(i + " " + "x".repeat(10_000) + ".");
    }

    assertThat(lines.tail(Integer.MAX_VALUE))
        .hasSizeLessThanOrEqualTo(RecentLines.MAX_CHARACTERS)
        .contains("B: 199 ")
        .doesNotContain("B: 0 ");
    assertThat(lines.tail(25_000).lines()).hasSize(2);
  }

  @Test
  void aMessageCannotForgeAnotherEntry() throws Exception {
    log("one\ntwo");

    assertThat(lines.tail(1000).lines()).hasSize(1);
  }
}
