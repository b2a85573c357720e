package io.sandrift.server.store.log;

import static io.sandrift.server.store.log.LoneWriterDetector.FAST_NANOS;
import static io.sandrift.server.store.log.LoneWriterDetector.PROBE_EVERY;
import static io.sandrift.server.store.log.LoneWriterDetector.STREAK;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LoneWriterDetectorTest {

  private final LoneWriterDetector detector = new LoneWriterDetector();

  @BeforeEach
  void findALoneWriter() {
    assertThat(handedOverOf(STREAK + 1)).isEqualTo(STREAK);
  }

  @Test
  void onlyProbesAreHandedOver() {
    assertThat(handedOverOf(3 * PROBE_EVERY)).isEqualTo(3);
  }

  @Test
  void otherIoEndsTheStreak() {
    detector.noteIo();

    assertThat(handedOverOf(2 * STREAK)).isEqualTo(STREAK);
  }

  @Test
  void aWriteBesideAnotherEndsTheStreak() {
    detector.noteWrite(new CompletableFuture<>());

    assertThat(handedOverOf(2 * STREAK)).isEqualTo(STREAK);
  }

  @Test
  void aSlowWriteEndsTheStreak() {
    detector.noteWrite(completedFuture(FAST_NANOS + 1));

    assertThat(handedOverOf(2 * STREAK)).isEqualTo(STREAK);
  }

  private int handedOverOf(int writes) {
    int count = 0;
    for (int i = 0; i < writes; i++) {
      count += detector.noteWrite(completedFuture(FAST_NANOS)) ? 0 : 1;
      detector.noteIo();
    }
    return count;
  }
}
