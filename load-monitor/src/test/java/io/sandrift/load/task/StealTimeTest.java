package io.sandrift.load.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("D7")
class StealTimeTest {

  private static final long SECOND = 1_000_000_000L;

  @TempDir Path directory;

  @Test
  void idleProcessorsDoNotHideThatTheBusyOnesAreThrottled() throws IOException {
    assertThat(shareAfter("cpu  1030 0 510 9600 70 0 0 460 0 0")).isEqualTo(0.8);
  }

  @Test
  void theWakeUpsOfAnIdleMachineWeighLittle() throws IOException {
    assertThat(shareAfter("cpu  1001 0 500 9790 70 0 0 305 0 0")).isEqualTo(0.05);
  }

  @Test
  void aCounterThatRestartsAfterAMigrationStealsNothing() throws IOException {
    assertThat(shareAfter("cpu  1100 0 500 9700 70 0 0 2 0 0")).isZero();
  }

  @Test
  void aSystemWithoutTheColumnStealsNothing() throws IOException {
    assertThat(shareAfter("cpu  1100 0 500 9700")).isZero();
  }

  private double shareAfter(String line) throws IOException {
    Path file = directory.resolve("stat");
    StealTime steal = new StealTime(file);
    Files.writeString(file, "cpu  1000 0 500 9000 70 0 0 300 0 0\ncpu0 1 2 3 4 5 6 7 8 9 0\n");
    steal.nextShare(SECOND);
    Files.writeString(file, line + "\n");
    return steal.nextShare(SECOND);
  }
}
