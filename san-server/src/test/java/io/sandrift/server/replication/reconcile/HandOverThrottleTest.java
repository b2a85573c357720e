package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class HandOverThrottleTest {
  private final HandOverThrottle pace = new HandOverThrottle();

  @Test
  void aCalmServerBeginsABatchAtEachPoll() {
    assertThat(admitted(Duration.ZERO, 1)).isEqualTo(HandOverThrottle.BATCH);
    assertThat(admitted(Duration.ofMillis(50), 1)).isEqualTo(HandOverThrottle.BATCH);
  }

  @Test
  void aLackOfProcessorTimeDelaysTheNextBatchButDoesNotStopIt() {
    admitted(Duration.ZERO, 10);

    assertThat(admitted(Duration.ofSeconds(4), 10)).isZero();
    assertThat(admitted(Duration.ofSeconds(5), 10)).isEqualTo(HandOverThrottle.BATCH);
  }

  private long admitted(Duration at, int stretch) {
    return IntStream.range(0, 1000).filter(i -> pace.admits(at.toNanos(), stretch)).count();
  }
}
