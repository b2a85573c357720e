package io.sandrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class AllocationTest {

  /** Blocks 8 to 15 are deallocated, 16 to 19 mapped. */
  private final ByteBuffer answer =
      ByteBuffer.allocate(64)
          .putInt(36)
          .putInt(0)
          .putLong(8)
          .putInt(8)
          .putInt(1 << 24)
          .putLong(16)
          .putInt(4);

  @Test
  void theFirstRunBeginsAtTheRequestedOffset() throws IOException {
    assertThat(Allocation.parse(answer, 5120, 512))
        .containsExactly(new Allocation(5120, 3072, false), new Allocation(8192, 2048, true));
  }

  @Test
  void anAnswerAboutOtherBlocksIsNotTakenForAHole() {
    assertThatIOException().isThrownBy(() -> Allocation.parse(answer, 0, 512));
  }
}
