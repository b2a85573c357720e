package io.sandrift.volume.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PastedTokenTest {
  private static final String TOKEN = "sdt_" + "a".repeat(43);

  @ParameterizedTest
  @ValueSource(strings = {"%s", " %s\u00a0\r\n", "%s\nof ann"})
  void blanksAndLaterLinesAreNoPartOfAToken(String form) {
    assertThat(AdminOption.pasted(form.formatted(TOKEN))).isEqualTo(TOKEN);
  }

  @ParameterizedTest
  @CsvSource({
    "\"%s\", quotation mark",
    "\u201c%s\u201d, left double quotation",
    "Bearer %s, space"
  })
  void aCharacterThatNoUsersTokenHasIsNamed(String form, String name) {
    assertThatThrownBy(() -> AdminOption.pasted(form.formatted(TOKEN)))
        .hasMessageContaining(name)
        .hasMessageNotContaining(TOKEN);
  }

  @Test
  void anyOtherTokenIsItsFirstLine() {
    assertThat(AdminOption.pasted(" two words \nof ann")).isEqualTo("two words");
  }
}
