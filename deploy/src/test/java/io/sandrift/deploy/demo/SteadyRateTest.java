package io.sandrift.deploy.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SteadyRateTest {

  private final SteadyRate steady = new SteadyRate(6);

  @Test
  void aRisingRateIsAwaited() {
    assertThat(verdicts(50, 100, 190, 200, 210)).containsExactly(0, 0, 0, 0, 200);
  }

  @Test
  void aRateThatNeverSettlesCountsAtTheLimit() {
    assertThat(verdicts(10, 40, 10, 40, 10, 40)).containsExactly(0, 0, 0, 0, 0, 30);
  }

  private long[] verdicts(long... rates) {
    return LongStream.of(rates).map(rate -> steady.after(rate).orElse(0)).toArray();
  }
}
