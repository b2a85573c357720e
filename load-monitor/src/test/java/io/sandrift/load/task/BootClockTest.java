package io.sandrift.load.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S12")
class BootClockTest {

  private long monotonicMillis = 5_000;
  private long wallMillis = 1_800_000_000_000L;
  private long uptimeMillis = 70_000;
  private boolean isUptimeReadable = true;
  private int uptimeReadings;

  private final BootClock clock =
      new BootClock(() -> monotonicMillis * 1_000_000, () -> wallMillis, this::readUptime);
  private final long start = clock.getAsLong();

  @Test
  void theFirstReadingAfterASuspendIncludesIt() {
    run(300);
    suspend(60_000);

    assertThat(elapsedMillis()).isEqualTo(60_300);
  }

  @Test
  void shortSuspendsAddUp() {
    for (int i = 0; i < 200; i++) {
      suspend(10);
      elapsedMillis();
    }

    assertThat(elapsedMillis()).isBetween(1_950L, 2_000L);
  }

  @Test
  void settingTheWallClockMovesNothing() {
    wallMillis += 3_600_000;
    assertThat(elapsedMillis()).isZero();

    wallMillis -= 7_200_000;
    assertThat(elapsedMillis()).isZero();
  }

  @Test
  void ordinaryReadingsDoNotAskTheKernel() {
    suspend(1_000);
    elapsedMillis();
    int before = uptimeReadings;

    for (int i = 0; i < 100; i++) {
      run(1_000);
      elapsedMillis();
    }

    assertThat(uptimeReadings).isEqualTo(before);
  }

  @Test
  void aSuspendCountsWhileTheUptimeIsUnreadable() {
    suspend(60_000);
    isUptimeReadable = false;
    assertThat(elapsedMillis()).isEqualTo(60_000);

    isUptimeReadable = true;
    assertThat(elapsedMillis()).isEqualTo(60_000);
  }

  @Test
  void theUptimeIsTheFirstNumberOfTheFile(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("uptime"), "350735.47 234388.90\n");

    assertThat(BootClock.uptime(file)).hasValue(350_735_470_000_000L);
    assertThat(BootClock.uptime(directory.resolve("missing"))).isEmpty();
  }

  private OptionalLong readUptime() {
    uptimeReadings++;
    return isUptimeReadable ? OptionalLong.of(uptimeMillis * 1_000_000) : OptionalLong.empty();
  }

  private void run(long millis) {
    monotonicMillis += millis;
    suspend(millis);
  }

  private void suspend(long millis) {
    wallMillis += millis;
    uptimeMillis += millis;
  }

  private long elapsedMillis() {
    return Duration.ofNanos(clock.getAsLong() - start).toMillis();
  }
}
