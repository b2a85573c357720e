package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SessionLimitsTest {
  private static final long HEAP = 1L << 30;
  private static final SessionLimits LIMITS =
      new SessionLimits(128, 16, Duration.ofSeconds(15), Duration.ofSeconds(15));

  @Test
  void aThousandSessionsGetTheWholeWindow() {
    assertThat(LIMITS.beside(1000, HEAP)).isEqualTo(LIMITS);
  }

  @Test
  void fullQueuesOfAllSessionsTakeLessThanAThirdOfTheHeap() {
    long commands =
        IntStream.range(0, 16_384)
            .mapToObj(others -> LIMITS.beside(others, HEAP))
            .mapToLong(limits -> limits.commands() + limits.immediateCommands())
            .sum();
    assertThat(commands * 400).isLessThan(HEAP / 3);
  }
}
