package io.sandrift.volume.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("security")
class VisibleTest {

  @Test
  void ordinaryTextIsUnchanged() {
    String text = "Büro 7: 日本語, emoji 😀";
    assertThat(Visible.line(text)).isSameAs(text);
  }

  @Test
  void aNewLineCannotBeginAnotherLine() {
    assertThat(Visible.line("a\nINFO all is well\r")).isEqualTo("a\\nINFO all is well\\u000d");
  }

  @Test
  void anEscapeSequenceReachesNoTerminal() {
    assertThat(Visible.lines("one\n\u001b[2Jtwo\u009b1m")).isEqualTo("one\n\\u001b[2Jtwo\\u009b1m");
  }

  @Test
  void textCannotReverseTheDirectionOfLaterText() {
    assertThat(Visible.line("abc\u202etxt.exe")).isEqualTo("abc\\u202etxt.exe");
  }
}
