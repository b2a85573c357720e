package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostTokenTest {

  private static final HostToken.Cluster CLUSTER =
      new HostToken.Cluster(
          List.of("https://192.0.2.11:8480", "https://[2001:db8::1]:8480"), "AAr/IAo=");
  private static final String SECRET = "cd".repeat(16);

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void aWrappedTokenKeepsAllThatItSays(boolean isExclusive, boolean isReadOnly) {
    HostToken token = new HostToken("db", isExclusive, isReadOnly, CLUSTER, SECRET);

    assertThat(HostToken.parse(token.text().replaceAll(".{40}", "$0\n "))).isEqualTo(token);
  }

  @Test
  void aTokenInQuotesIsRecognisedAndRefused() {
    HostToken token = new HostToken("db", true, false, CLUSTER, SECRET);
    String quoted = "'" + token.text() + "'";

    assertThat(HostToken.looksLikeToken(quoted)).isTrue();
    assertThatThrownBy(() -> HostToken.parse(quoted)).hasMessageContaining("apostrophe");
  }

  @Test
  void aTokenThatIsCutShortSaysSo() {
    String text = new HostToken("db", true, false, CLUSTER, SECRET).text();

    assertThatThrownBy(() -> HostToken.parse(text.substring(0, text.length() - 4)))
        .hasMessageContaining("cut short");
  }
}
