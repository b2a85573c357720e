package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class JoinTokenTest {

  private final JoinToken token =
      new JoinToken(List.of("192.0.2.11", "2001:db8::2"), "ab".repeat(32), "c1".repeat(16));

  @Test
  void aWrappedTokenIsAccepted() {
    assertThat(JoinToken.parse(new StringBuilder(token.text()).insert(60, "\r\n  ").toString()))
        .isEqualTo(token);
  }

  @Test
  void aQuoteIsNamed() {
    assertThatThrownBy(() -> JoinToken.parse('"' + token.text() + "\"\n"))
        .hasMessageContaining("quotation mark");
  }

  @Test
  void aTokenIsReadAsItWasPrinted() {
    assertThat(JoinToken.parse(token.text() + "\n")).isEqualTo(token);
  }

  @Test
  void everyWrongCharacterIsNoticed() {
    String text = token.text();
    // The last character has bits that mean nothing.
    for (int i = "sandrift1-".length(); i < text.length() - 1; i++) {
      String typed =
          text.substring(0, i) + (text.charAt(i) == 'A' ? 'B' : 'A') + text.substring(i + 1);

      assertThatThrownBy(() -> JoinToken.parse(typed)).hasMessageContaining("mistyped");
    }
  }

  @Test
  void everyShortenedTokenIsNoticed() {
    for (int length = 0; length < token.text().length(); length++) {
      String typed = token.text().substring(0, length);

      assertThatThrownBy(() -> JoinToken.parse(typed))
          .hasMessageMatching(".*(cut short|no join token).*");
    }
  }

  @Test
  void theSecretIsNotShown() {
    assertThat(token.toString()).doesNotContain(token.secret());
  }
}
