package io.sandrift.volume.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.text.TokenText;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("security")
class TokenInputTest {
  private static final String BODY = TokenText.encode(new byte[60]);

  @ParameterizedTest
  @ValueSource(strings = {"sandrift1-", "sdh1_", "sdp1_"})
  void aWrappedTokenIsReadToItsEndAndNoFurther(String prefix) {
    Queue<String> typed =
        new ArrayDeque<>(List.of(prefix + BODY.substring(0, 30), BODY.substring(30), "yes"));

    assertThat(TokenInput.ask(prompt -> typed.remove(), "maker")).isEqualTo(prefix + BODY);
    assertThat(typed).containsExactly("yes");
  }

  @Test
  void anEmptyLineEndsAMistypedToken() {
    Queue<String> typed = new ArrayDeque<>(List.of("sdh1_wrong", ""));

    assertThat(TokenInput.ask(prompt -> typed.remove(), "maker")).isEqualTo("sdh1_wrong");
  }

  @Test
  void endlessInputIsCutOff() {
    assertThat(TokenInput.ask(prompt -> "sdh1_", "maker")).hasSize(1000);
  }

  @Test
  void argumentsAreTakenWithoutAQuestion() {
    assertThat(TokenInput.read(List.of("sdh1_a", "b"), "maker")).isEqualTo("sdh1_ab");
  }
}
