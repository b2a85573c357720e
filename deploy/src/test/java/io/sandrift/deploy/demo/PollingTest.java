package io.sandrift.deploy.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PollingTest {
  private int logins;

  private int logIn() throws IOException {
    if (++logins == 1) {
      throw new IOException("refused");
    }
    return logins;
  }

  @Test
  void aFailedAttemptIsRepeated() throws Exception {
    assertThat(Polling.retry(Duration.ofMinutes(1), this::logIn)).isEqualTo(2);
  }

  @Test
  void aFailureAtTheLimitIsPassedOn() {
    assertThatIOException()
        .isThrownBy(() -> Polling.retry(Duration.ZERO, this::logIn))
        .withMessage("refused");
  }
}
