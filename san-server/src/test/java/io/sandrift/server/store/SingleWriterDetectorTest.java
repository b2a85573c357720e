package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class SingleWriterDetectorTest {
  private final SingleWriterDetector lone = new SingleWriterDetector();

  @BeforeEach
  void prove() {
    assertThat(writeDurably(SingleWriterDetector.PROOF + 2)).isOne();
  }

  /** Returns how many flushes were inline. */
  private int writeDurably(int times) {
    int inline = 0;
    for (int i = 0; i < times; i++) {
      lone.wrote("a");
      inline += lone.mayFlushInline("a") ? 1 : 0;
      lone.flushed("a", 1000);
    }
    return inline;
  }

  @Test
  void aFlushIsHandedOverNowAndThen() {
    assertThat(writeDurably(SingleWriterDetector.PROBE_EVERY))
        .isEqualTo(SingleWriterDetector.PROBE_EVERY - 1);
  }

  @Test
  void slowSyncEndsInlineFlushing() {
    lone.flushed("a", SingleWriterDetector.FAST_NANOS + 1);
    assertThat(lone.mayFlushInline("a")).isFalse();
  }

  @Test
  void writeToAnotherVolumeEndsInlineFlushing() {
    lone.wrote("b");
    assertThat(lone.mayFlushInline("a")).isFalse();
  }

  @Test
  void secondWriteBeforeTheFlushEndsInlineFlushing() {
    lone.wrote("a");
    lone.wrote("a");
    assertThat(lone.mayFlushInline("a")).isFalse();
  }
}
