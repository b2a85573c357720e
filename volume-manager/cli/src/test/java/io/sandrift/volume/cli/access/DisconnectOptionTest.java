package io.sandrift.volume.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DisconnectOptionTest {

  @Test
  void remainingSessionsComeWithAdviceToDisconnect() {
    assertThat(DisconnectOption.remaining(2, false))
        .startsWith("2 sessions remain")
        .contains("with --disconnect");
  }

  @Test
  void failedDisconnectDoesNotSuggestDisconnectAgain() {
    assertThat(DisconnectOption.remaining(1, true))
        .startsWith("1 session remains")
        .contains("doesn't answer")
        .doesNotContain("--disconnect");
  }
}
