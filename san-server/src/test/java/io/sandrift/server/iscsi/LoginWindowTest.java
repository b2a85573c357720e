package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LoginWindowTest {
  private final LoginWindow window = new LoginWindow();
  private int inFlight;

  @Test
  void windowGrowsThoughLoginsWaitForASilentServer() {
    assertThat(stormOf(Duration.ofMillis(1050))).isEqualTo(LoginWindow.MAX_SIZE);
  }

  @Test
  void windowShrinksWhenLoginsBecomeSlow() {
    stormOf(Duration.ZERO);
    assertThat(stormOf(Duration.ofSeconds(3))).isEqualTo(LoginWindow.MIN_SIZE);
  }

  @Test
  void theNextStormBeginsSmall() {
    for (stormOf(Duration.ZERO); inFlight > 0; inFlight--) {
      window.giveBack();
    }
    assertThat(fill()).isEqualTo(LoginWindow.MIN_SIZE);
  }

  private int stormOf(Duration each) {
    for (int i = 0; i < 1000; i++) {
      fill();
      window.observe(each);
      window.giveBack();
      inFlight--;
    }
    return fill();
  }

  private int fill() {
    while (window.take()) {
      inFlight++;
    }
    return inFlight;
  }
}
