package io.sandrift.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class CheckpointStallsTest {

  private static final long MILLI = 1_000_000;
  private static final long END = 1000 * MILLI;

  private final CheckpointStalls stalls = new CheckpointStalls(0);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a disk with 60 accesses a second, 60, 800, true",
    "a distant disk that does many at once, 60, 30, false",
    "a busy SSD, 4000, 800, false",
    "a pause of an idle server, 3, 800, false"
  })
  void aCheckpointOfOneSecondTellsOfTheDisk(
      String disk, int records, int logMillis, boolean isShort) {
    checkpoint(records, logMillis);

    assertThat(stalls.isIopsLimited(END)).as(disk).isEqualTo(isShort);
  }

  @Test
  void theLogIsTriedAgainLater() {
    checkpoint(60, 800);

    assertThat(stalls.isIopsLimited(END + CheckpointStalls.MEMORY.toNanos())).isFalse();
  }

  private void checkpoint(int records, int logMillis) {
    stalls.checkpointBegan(0);
    stalls.logWrote(logMillis * MILLI);
    stalls.checkpointEnded(records, END);
  }
}
