package io.sandrift.volume.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sandrift.volume.catalog.Bandwidth;
import io.sandrift.volume.catalog.NewSize;
import java.time.Duration;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Durations, counts, rates and growth, as people type them. */
class TypedValuesTest {

  @ParameterizedTest
  @CsvSource({
    "1 day, P1D",
    "daily, P1D",
    "Weekly, P7D",
    "14d, P14D",
    "1D, P1D",
    "2 Weeks, P14D",
    "1h30m, PT90M",
    "1.5h, PT90M",
    "15 Min, PT15M",
    "500ms, PT0.5S",
    "0, PT0S"
  })
  void aDurationIsRead(String text, Duration meant) {
    assertThat(Durations.parse(text)).isEqualTo(meant);
  }

  @ParameterizedTest
  @CsvSource({
    "1M, minutes or months",
    "monthly, 30d",
    "1 month, 30d",
    "15, a number and a unit",
    "-1h, a number and a unit",
    "1 fortnight, a number and a unit",
    "0.5ms, whole number",
    "'', a number and a unit"
  })
  void anUnclearDurationIsRefused(String text, String advice) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Durations.parse(text))
        .withMessageContaining(advice);
  }

  @Test
  void aPastTimeWithACapitalMIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Times.parse("1M", ZonedDateTime.parse("2026-11-27T04:00Z")))
        .withMessageContaining("minutes or months");
  }

  @ParameterizedTest
  @CsvSource({"5k, 5000", "5 K, 5000", "2.5k, 2500", "1M, 1000000", "'5,000', 5000", "5 000, 5000"})
  void aCountIsRead(String text, long meant) {
    assertThat(Counts.parse(text)).isEqualTo(meant);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.000", "5,0", "1,5k", "1.2345k", "5m", "k", "", "99999999999999999999"})
  void anUnclearCountIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Counts.parse(text))
        .withMessageContaining("whole number");
  }

  @ParameterizedTest
  @CsvSource({
    "100MiB/s, 104857600",
    "100M, 104857600",
    "100 MB/sec, 100000000",
    "100MBps, 100000000",
    "100mb/s, 100000000",
    "100Mbit/s, 12500000",
    "100Mbps, 12500000",
    "100mbps, 12500000",
    "1 Gbit, 125000000",
    "1bit/s, 1",
    "0, 0"
  })
  void aRateIsRead(String text, long bytes) {
    assertThat(Bandwidth.parse(text).bytes()).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"100Mb/s", "100Mb", "1 Gib/s"})
  void aRateThatMayMeanBitsIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Bandwidth.parse(text))
        .withMessageContaining("bits or bytes");
  }

  @ParameterizedTest
  @CsvSource({"+5G, 6", "5G, 5"})
  void aPlusAddsToThePresentSize(String text, long gibibytes) {
    assertThat(NewSize.parse(text).from(1L << 30).bytes()).isEqualTo(gibibytes << 30);
  }
}
