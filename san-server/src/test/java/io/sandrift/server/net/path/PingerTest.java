package io.sandrift.server.net.path;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PingerTest {

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1"})
  void theKernelAnswersBothPings(String loopback) {
    try (Pinger pinger = new Pinger(InetAddress.getByName(loopback), 9000)) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(pinger::nextRound, Optional.of(new PathQuality.Answers(true, true))::equals);
    } catch (IOException e) {
      Assumptions.abort("this user can't ping " + loopback + ": " + e.getMessage());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1"})
  void theKernelAnswersPingsUnderNewIds(String loopback) {
    try (Pinger pinger = new Pinger(InetAddress.getByName(loopback), 1500)) {
      for (int round = 0; round < 10 * Pinger.TIMEOUT_ROUNDS; round++) {
        pinger.nextRound();
      }
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> pinger.nextRound().isPresent() && pinger.answersNewcomers());
    } catch (IOException e) {
      Assumptions.abort("this user can't ping " + loopback + ": " + e.getMessage());
    }
  }
}
