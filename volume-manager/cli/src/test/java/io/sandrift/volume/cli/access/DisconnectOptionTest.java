package io.sandrift.volume.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

class DisconnectOptionTest {

  @Test
  void remainingSessionsComeWithAdviceToDisconnect() throws Exception {
    assertThat(remaining("{\"sessions\":[{},{}]}"))
        .startsWith("2 sessions remain")
        .contains("with --disconnect");
  }

  @Test
  void failedDisconnectDoesNotSuggestDisconnectAgain() throws Exception {
    assertThat(remaining("{\"sessions\":[{}],\"disconnected\":[]}"))
        .startsWith("1 session remains")
        .contains("older version")
        .doesNotContain("--disconnect");
  }

  private static String remaining(String access) throws Exception {
    return DisconnectOption.remaining(new ObjectMapper().readTree(access));
  }
}
