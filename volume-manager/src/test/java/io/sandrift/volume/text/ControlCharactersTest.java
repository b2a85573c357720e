package io.sandrift.volume.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("security")
class ControlCharactersTest {

  @Test
  void ordinaryTextIsUnchanged() {
    String text = "Büro 7: 日本語, emoji 😀";
    assertThat(ControlCharacters.escapeLine(text)).isSameAs(text);
  }

  @Test
  void aNewLineCannotBeginAnotherLine() {
    assertThat(ControlCharacters.escapeLine("a\nINFO all is well\r"))
        .isEqualTo("a\\nINFO all is well\\u000d");
  }

  @Test
  void anEscapeSequenceReachesNoTerminal() {
    assertThat(ControlCharacters.escapeLines("one\n\u001b[2Jtwo\u009b1m"))
        .isEqualTo("one\n\\u001b[2Jtwo\\u009b1m");
  }

  @Test
  void textCannotReverseTheDirectionOfLaterText() {
    assertThat(ControlCharacters.escapeLine("abc\u202etxt.exe")).isEqualTo("abc\\u202etxt.exe");
  }
}
