package io.sandrift.server.monitoring.trend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrendFileTest {
  private static final Instant START = Instant.parse("2026-11-01T00:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir private Path directory;
  private Path path;
  private TrendFile trend;

  @BeforeEach
  void open() {
    path = directory.resolve("trend");
    trend = new TrendFile(path);
  }

  @Test
  void aMonthSurvivesARestartInAFileThatDoesNotGrow() {
    trend.save();
    addHours(40 * 24);
    trend.save();
    open();
    assertThat(hoursUntil(40 * 24)).hasSize(31 * 24).startsWith(9 * 24.0).isSorted();
    assertThat(path).hasSize(122_304);
  }

  @Test
  void rowsOfAnEarlierRoundAreGaps() {
    addHours(24);
    assertThat(hoursUntil(40 * 24)).isEmpty();
  }

  @Test
  void anHourContinuesAfterARestartAndIdleTimeDoesNotLowerItsLatency() {
    trend.add(new TrendReading(START.getEpochSecond(), 1, quantity -> 400));
    trend.save();
    open();
    trend.add(new TrendReading(START.getEpochSecond() + 600, 3, quantity -> 0));
    TrendReading hour = trend.read(START, START.plus(HOUR), HOUR).get(0);
    assertThat(
            Stream.of(
                    Quantity.USED,
                    Quantity.OPERATIONS,
                    Quantity.PEAK_PRESSURE,
                    Quantity.LATENCY_P99)
                .map(hour::get))
        .containsExactly(0.0, 100.0, 400.0, 400.0);
  }

  @Test
  void damageCostsOnlyItsRow() throws IOException {
    addHours(31 * 24);
    trend.save();
    byte[] bytes = Files.readAllBytes(path);
    bytes[bytes.length - 10] ^= 1;
    Files.write(path, bytes);
    open();
    assertThat(hoursUntil(31 * 24)).hasSize(31 * 24 - 1);
  }

  @Test
  void aFileThatWasLostAndUnwritableIsWrittenInFullLater() throws IOException {
    addHours(3);
    trend.save();
    Files.delete(path);
    Files.createDirectory(path);
    trend.save();
    Files.delete(path);
    trend.save();
    open();
    assertThat(hoursUntil(3)).containsExactly(0.0, 1.0, 2.0);
  }

  @ParameterizedTest
  @CsvSource({
    "PT1H, 750, PT1M",
    "P1D, 750, PT2M",
    "P2D, 750, PT1H",
    "P30D, 31, P1D",
    "P999D, 750, PT1H"
  })
  void theStepFitsThePeriod(Duration period, int points, Duration step) {
    assertThat(TrendFile.stepFor(START.minus(period), START, START, points)).isEqualTo(step);
  }

  private void addHours(int count) {
    IntStream.range(0, count)
        .forEach(
            hour ->
                trend.add(
                    new TrendReading(START.getEpochSecond() + 3600L * hour, 1, quantity -> hour)));
  }

  private List<Double> hoursUntil(int hour) {
    return trend.read(START, START.plus(HOUR.multipliedBy(hour)), HOUR).stream()
        .map(each -> each.get(Quantity.USED))
        .toList();
  }
}
