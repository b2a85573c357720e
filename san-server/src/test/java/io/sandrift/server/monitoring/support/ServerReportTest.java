package io.sandrift.server.monitoring.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServerReportTest {
  private static final String SECRET = "known-secret";

  private final ServerReport report =
      new ServerReport(
          new ServerId("a"),
          Map.of("server.zone", "room " + SECRET),
          () -> new Redaction(List.of(SECRET)),
          maxCharacters -> "a library has logged " + SECRET);

  @Test
  void theLogHasNoSecret() {
    assertThat(report.log(100)).isEqualTo("a library has logged (hidden)");
  }

  @Test
  void theSettingsHaveNoSecret() {
    assertThat(report.settings().path("server.zone").asText()).isEqualTo("room (hidden)");
  }
}
