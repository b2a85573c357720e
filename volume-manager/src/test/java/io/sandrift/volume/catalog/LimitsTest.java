package io.sandrift.volume.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class LimitsTest {

  @ParameterizedTest
  @CsvSource({
    "2x:60s,2x:60s",
    "2X : 1 MIN,2x:60s",
    "1.50x:1h,1.5x:3600s",
    "10:5,10x:5s",
    "None,none"
  })
  void aBurstIsReadAsPeopleWriteIt(String typed, String kept) {
    assertThat(Burst.parse(typed)).hasToString(kept);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2x", "1x:60s", "11x:1s", "2x:0s", "2x:99999h", "2x:60ms"})
  void anImpossibleBurstIsRefusedWithAnExample(String typed) {
    assertThatThrownBy(() -> Burst.parse(typed)).hasMessageContaining("such as 2x:60s");
  }

  @ParameterizedTest
  @CsvSource({"9,0,0,at least 10", "0,200,0,at least 1MB/s", "100,0,101,lower --min-iops"})
  void impossibleLimitsAreRefused(int maxIops, long bytes, int minIops, String advice) {
    assertThatThrownBy(() -> new Limits(maxIops, bytes, Burst.NONE, minIops))
        .hasMessageContaining(advice);
  }

  @Test
  void aClassSuppliesTheLimitsThatAVolumeDoesNotSet() {
    Limits ofClass = new Limits(5000, 1 << 30, Burst.parse("2x:60s"), 500);

    assertThat(new Limits(100, 0, Burst.NONE, 0).orElse(ofClass))
        .isEqualTo(new Limits(100, 1 << 30, ofClass.burst(), 100));
  }
}
