package io.sandrift.volume.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PastedTokenTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s%s",
        "\"%s%s\"\n",
        "'%s %s'",
        "\"Bearer %s%s\"",
        "\u201c%s\u00a0%s\u201d",
        "Bearer %s%s\n",
        "%s\r\n  %s\r\n",
        "bearer\n%s\n%s\nof ann"
      })
  void aUsersTokenIsFoundAsItWasPasted(String form) {
    String head = "sdt_" + "a".repeat(30);
    String tail = "-".repeat(13);
    assertThat(AdminOption.pasted(form.formatted(head, tail))).isEqualTo(head + tail);
  }

  @Test
  void aLongerTokenOfTheSettingsIsNotCut() {
    String token = "sdt_" + "a".repeat(50);
    assertThat(AdminOption.pasted(token)).isEqualTo(token);
  }

  @Test
  void anyOtherTokenIsItsFirstLine() {
    assertThat(AdminOption.pasted(" two words \nof ann")).isEqualTo("two words");
  }
}
