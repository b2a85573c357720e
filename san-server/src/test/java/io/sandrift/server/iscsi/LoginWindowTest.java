package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LoginWindowTest {
  private final LoginWindow window = new LoginWindow();
  private int underWay;

  @Test
  void windowGrowsThoughLoginsWaitForASilentServer() {
    assertThat(stormOf(Duration.ofMillis(1050))).isEqualTo(LoginWindow.MOST);
  }

  @Test
  void windowShrinksWhenLoginsBecomeSlow() {
    stormOf(Duration.ZERO);
    assertThat(stormOf(Duration.ofSeconds(3))).isEqualTo(LoginWindow.LEAST);
  }

  @Test
  void theNextStormBeginsSmall() {
    for (stormOf(Duration.ZERO); underWay > 0; underWay--) {
      window.giveBack();
    }
    assertThat(fill()).isEqualTo(LoginWindow.LEAST);
  }

  private int stormOf(Duration each) {
    for (int i = 0; i < 1000; i++) {
      fill();
      window.observe(each);
      window.giveBack();
      underWay--;
    }
    return fill();
  }

  private int fill() {
    while (window.take()) {
      underWay++;
    }
    return underWay;
  }
}
